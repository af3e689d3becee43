/** File helpers for cluster state. Directories have mode 0700 and files 0600. Writes are atomic, through a temporary file and a rename. */
import {
  closeSync,
  existsSync,
  fchmodSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { QuorateError } from '../errors.js'
import { isBusy, renameSync, rmSync } from './busy-files.js'
import { processStart } from './process-start.js'

const busyRemedy = 'Close any program that has it open, check that it is writable, and run the command again.'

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

export interface WriteOptions {
  /** Defaults to 0600. */
  readonly mode?: number
  /** Applies the mode as it is, whatever the umask. */
  readonly ignoreUmask?: boolean
  /** Syncs the contents, the name and any new parent directories to disk, so that the file survives a power failure. */
  readonly durable?: boolean
}

/** Replaces a file atomically. A descriptor such as /dev/fd/5 cannot be replaced, so it is written in place. */
export function writeFileAtomically(path: string, text: string | Uint8Array, options: WriteOptions = {}): void {
  if (/^\/(?:dev\/std(?:out|err)|(?:dev|proc\/self)\/fd\/\d+)$/.test(path)) return writeInPlace(path, text)
  const { mode = 0o600 } = options
  const changedDirectories = options.durable ? upToExisting(dirname(path)) : []
  makeDirectory(dirname(path))
  // The name is hidden, because the kubelet would run any other file in its manifest directory.
  const temporary = join(dirname(path), `.${basename(path)}.${process.pid}.new`)
  try {
    const file = openSync(temporary, 'w', mode)
    try {
      if (options.ignoreUmask) fchmodSync(file, mode)
      // A single write(2) can be partial, for example on a nearly full disk.
      writeFileSync(file, text)
      if (options.durable) fsyncSync(file)
    } finally {
      closeSync(file)
    }
    renameSync(temporary, path)
    for (const directory of changedDirectories) syncDirectory(directory)
  } catch (error) {
    rmSync(temporary, { force: true })
    throw unwritable(path, error)
  }
}

function writeInPlace(path: string, text: string | Uint8Array): void {
  try {
    writeFileSync(path, text)
  } catch (error) {
    throw unwritable(path, error)
  }
}

/** Returns a directory and its ancestors, up to the first one that exists. */
function upToExisting(directory: string): string[] {
  return existsSync(directory) || dirname(directory) === directory ? [directory] : [directory, ...upToExisting(dirname(directory))]
}

/** Removes the temporary files of processes that were killed while they wrote `path`. Its directory must exist. */
export function removeAbandonedWrites(path: string): void {
  for (const name of readdirSync(dirname(path))) {
    const [, target, pid] = /^\.(.+)\.(\d+)\.new$/.exec(name) ?? []
    if (target === basename(path) && processStart(Number(pid)) === undefined) rmSync(join(dirname(path), name), { force: true })
  }
}

/** Makes a directory's entries durable. Windows cannot sync a directory, but its file system journals the entries. */
export function syncDirectory(path: string): void {
  if (process.platform === 'win32') return
  const descriptor = openSync(path, 'r')
  try {
    fsyncSync(descriptor)
  } catch (error) {
    // Some network and shared-folder file systems cannot sync a directory either.
    if (!['EINVAL', 'ENOTSUP'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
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
  try {
    rmSync(path, { recursive: true, force: true, maxRetries: 3 })
  } catch (error) {
    if (!isBusy(error)) throw error
    throw new QuorateError('FileUnwritable', `${path} cannot be removed: ${(error as Error).message}`, { remedy: busyRemedy, cause: error })
  }
}

function unwritable(path: string, error: unknown): QuorateError {
  if (error instanceof QuorateError) return error
  return new QuorateError('FileUnwritable', `${path} cannot be written: ${(error as Error).message}`, {
    remedy: remedyFor(path, error),
    cause: error,
  })
}

function remedyFor(path: string, error: unknown): string {
  const { code = '', syscall } = error as NodeJS.ErrnoException
  if (['ENOSPC', 'EDQUOT'].includes(code)) return `The disk is full. Free up space on it. To identify the disk, run: df -h ${dirname(path)}`
  if (syscall === 'rename' && isBusy(error)) return busyRemedy
  return 'Make the directory writable, or choose another one with QUORATE_HOME or --rootfs.'
}
