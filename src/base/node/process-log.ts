/** The standard error of a long-running component. It never blocks or ends the process, and a log file stays bounded. */
import { closeSync, copyFileSync, fstatSync, openSync, rmSync, statSync, truncateSync } from 'node:fs'
import { droppedLinesMessage, LineAppender, type LossyWrite, lossyWriter } from './log-writer.js'

/** The environment variable that tells a process which file its standard error is, so that it can rotate the file. */
export const logFileVariable = 'QUORATE_LOG_FILE'

const maxLogBytes = 5 * 2 ** 20
/** Lines wait in memory up to this size for a slow reader of a pipe. */
const maxPendingBytes = 2 ** 20
const stderrDescriptor = 2

/** Returns the path of the one older file that rotation keeps. */
export function rotatedLogPath(path: string): string {
  return `${path}.1`
}

/**
 * Opens a log file for the output of a child process, after rotating it if it is too large. Returns 'ignore' if the file cannot be
 * opened: the child then runs without a log.
 */
export function openProcessLog(path: string): number | 'ignore' {
  try {
    rotateIfLarge(path)
    return openSync(path, 'a', 0o600)
  } catch {
    return 'ignore'
  }
}

/** Closes the result of `openProcessLog`. */
export function closeProcessLog(log: number | 'ignore'): void {
  if (log !== 'ignore') closeSync(log)
}

/** Copies and truncates instead of renaming: Node cannot point standard error, where it reports its own crashes, at another file. */
function rotateIfLarge(path: string): void {
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) < maxLogBytes) return
  const rotated = rotatedLogPath(path)
  try {
    rmSync(rotated, { force: true })
    copyFileSync(path, rotated)
  } catch {
    // Without room for the copy the old lines are lost, which frees the disk for new ones.
  }
  truncateSync(path)
}

/** Returns the function that writes to this process's standard error. Call it once. */
export function stderrWriter(): LossyWrite {
  // Node's own warnings use the stream too, and an error without a listener would end the process.
  process.stderr.on('error', () => undefined)
  const stats = fstatSync(stderrDescriptor)
  const append = stats.isFIFO() || stats.isSocket() || process.stderr.isTTY ? appendToStream : fileAppender(process.env[logFileVariable])
  return lossyWriter(append, (dropped) => `${droppedLinesMessage(dropped)}\n`)
}

function appendToStream(text: string): void {
  if (process.stderr.writableLength > maxPendingBytes) throw new Error('the reader of standard error is too slow')
  process.stderr.write(text)
  if (process.stderr.errored) throw process.stderr.errored
}

function fileAppender(path: string | undefined): (text: string) => void {
  const appender = new LineAppender()
  return (text) => {
    const { size, ino } = fstatSync(stderrDescriptor)
    // Children inherit the variable, so the file may belong to another process.
    if (path && size >= maxLogBytes && statSync(path, { throwIfNoEntry: false })?.ino === ino) rotateIfLarge(path)
    appender.append(stderrDescriptor, text)
  }
}
