/** File helpers for cluster state. Directories have mode 0700 and files 0600. Writes are atomic, through a temporary file and a rename. */
import {
  closeSync,
  existsSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { QuorateError } from '../errors.js'

export function makeDirectory(path: string): void {
  try {
    makeWithParents(path)
  } catch (error) {
    throw unwritable(path, error)
  }
}

/** Node's recursive mkdir hangs if an existing parent keeps returning ENOENT, as /proc does on Linux. */
function makeWithParents(path: string): void {
  const parent = dirname(path)
  try {
    mkdirSync(path, { mode: 0o700 })
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EEXIST' && statSync(path).isDirectory()) return
    if (code !== 'ENOENT' || parent === path || existsSync(parent)) throw error
    makeWithParents(parent)
    makeWithParents(path)
  }
}

/** Replaces a file atomically. `durable` also syncs its contents to disk. */
export function writeFileAtomically(path: string, text: string | Uint8Array, options: { mode?: number; durable?: boolean } = {}): void {
  makeDirectory(dirname(path))
  const temporary = `${path}.${process.pid}.new`
  try {
    const file = openSync(temporary, 'w', options.mode ?? 0o600)
    try {
      // A single write(2) can be partial, for example on a nearly full disk.
      writeFileSync(file, text)
      if (options.durable) fsyncSync(file)
    } finally {
      closeSync(file)
    }
    renameSync(temporary, path)
  } catch (error) {
    rmSync(temporary, { force: true })
    throw unwritable(path, error)
  }
}

/** Makes a directory's entries durable. Windows cannot sync a directory, but its file system journals the entries. */
export function syncDirectory(path: string): void {
  if (process.platform === 'win32') return
  const descriptor = openSync(path, 'r')
  try {
    fsyncSync(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

/** Creates a file atomically with its contents. Returns false if it already exists. */
export function createExclusively(path: string, text: string): boolean {
  const temporary = `${path}.${process.pid}.new`
  try {
    writeFileSync(temporary, text, { mode: 0o600 })
    linkSync(temporary, path)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw unwritable(path, error)
  } finally {
    rmSync(temporary, { force: true })
  }
}

/** Returns undefined if the file does not exist. */
export function readIfPresent(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT' || (error as NodeJS.ErrnoException).code === 'ENOTDIR') return undefined
    throw new QuorateError('FileUnreadable', `${path} cannot be read: ${(error as Error).message}`, { cause: error })
  }
}

export function remove(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: 3 })
}

function unwritable(path: string, error: unknown): QuorateError {
  if (error instanceof QuorateError) return error
  const isFull = ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')
  return new QuorateError('FileUnwritable', `${path} cannot be written: ${(error as Error).message}`, {
    remedy: isFull
      ? `The disk is full. Free up space on it. To identify the disk, run: df -h ${dirname(path)}`
      : 'Make the directory writable, or choose another one with QUORATE_HOME or --rootfs.',
    cause: error,
  })
}
