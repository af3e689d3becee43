/**
 * How processes of this package are known again on Windows. That tells the start of a process only through PowerShell, which is slow to
 * start and which companies may forbid. So each process holds a file open that is named after its id and has a word of its own in it:
 * the system knows whether anybody holds a file, and removes it when nobody does any more.
 */
import { closeSync, constants, mkdirSync, openSync, readFileSync, renameSync, writeSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

/** libuv's UV_FS_O_TEMPORARY and UV_FS_O_EXLOCK, for which Node has no names. */
const removedWhenClosed = 0x40
const sharedWithNobody = 0x1000_0000

const markFile = (name: string | number = '') => join(homedir(), 'AppData', 'Local', 'quorate', 'processes', String(name))

export interface ProcessMark {
  /** For a child to inherit as its standard input, where it finds nothing to read. */
  readonly descriptor: number
  /** Names it after the process that holds it; undefined: none came to be. */
  giveTo(pid: number | undefined): void
}

export function newMark(): ProcessMark {
  const word = crypto.randomUUID()
  mkdirSync(markFile(), { recursive: true })
  const descriptor = openSync(markFile(word), constants.O_RDWR | constants.O_CREAT | constants.O_EXCL | removedWhenClosed)
  writeSync(descriptor, word)
  return {
    descriptor,
    giveTo(pid) {
      if (pid !== undefined) renameSync(markFile(word), markFile(pid))
      if (pid !== process.pid) closeSync(descriptor)
    },
  }
}

/** The word of the process with this id; undefined when it has ended, or is none of ours. This process gets one by asking. */
export function markOf(pid: number): string | undefined {
  const file = markFile(pid)
  if (pid === process.pid && !isHeld(file)) newMark().giveTo(pid)
  return isHeld(file) ? readFileSync(file, 'utf8') : undefined
}

/** After a power cut the file is still there, and its id may be anybody's. */
function isHeld(file: string): boolean {
  try {
    closeSync(openSync(file, constants.O_RDONLY | sharedWithNobody))
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBUSY'
  }
}
