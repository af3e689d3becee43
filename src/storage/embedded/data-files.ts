/** The files of a data directory, and the errors that name them. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import { isDiskFull } from '../../base/node/full-disk.js'
import { sh } from '../../base/shell-word.js'
import type { ByteSource } from './format/lmdb-file.js'
import { check, FormatError, formatVersion, NewerFormatError } from './format/version.js'

export const dataName = 'data.mdb'
export const logNames = ['wal-0', 'wal-1'] as const
/** The suffix of a file that is complete or being written, and has not replaced the original yet. */
export const stagedSuffix = '.new'
/** LMDB creates this file next to each file that it opens. */
export const lmdbLockSuffix = '-lock'
/** An empty file that allows a store which must exist to be created once. The store removes it. */
export const creationPermitName = 'create'

const restoreCommand = 'quorate etcd snapshot restore'
const target = (dir: string) => sh`-c CLUSTER (for a standalone store: --data-dir ${dir})`

/** The next step when data.mdb is lost. */
export function restoreAdvice(dir: string): string {
  return `Restore a backup: ${restoreCommand} FILE ${target(dir)}. To start with no data instead, delete the cluster or the standalone store's directory.`
}

/** The next steps when data.mdb is intact but the log is not. */
export function logAdvice(dir: string): string {
  return (
    `Restore a backup: ${restoreCommand} FILE ${target(dir)}.\n` +
    sh`Without a backup, pass ${join(dir, dataName)} as FILE and add --skip-hash-check. This discards the writes that are only in the log.`
  )
}

/** Returns the error for a data directory that cannot be opened without losing data. */
export function damageError(problem: string, remedy: string): QuorateError {
  return new QuorateError('StoreUnusable', problem, { remedy })
}

/** Returns the error for a write to the data directory that has failed. */
export function writeError(dir: string, cause: unknown): QuorateError {
  if (cause instanceof QuorateError) return cause
  const isFull = (cause as NodeJS.ErrnoException).code === 'ENOSPC' || isDiskFull(dir)
  const problem = isFull ? `the disk of ${dir} is full: no space left on device` : `cannot write to ${dir}: ${messageOf(cause)}`
  const step = isFull
    ? 'Free up space on that disk, but delete nothing in that directory.'
    : 'Check its permissions, its disk and any disk quota.'
  return new QuorateError('StoreUnusable', problem, { remedy: `${step} Then start the store again.`, cause })
}

/** Runs `read`, and converts its parser and I/O errors to errors that name the file. */
export function withFileErrors<T>(file: string, remedy: string, read: () => T, code = 'StoreUnusable'): T {
  try {
    return read()
  } catch (error) {
    if (error instanceof NewerFormatError)
      throw new QuorateError(
        'StoreFormatTooNew',
        `${file} has format version ${error.version}, and this release reads versions up to ${formatVersion}: upgrade Quorate`,
        { remedy: 'A newer release of Quorate wrote this file. It was not changed.' },
      )
    if (error instanceof FormatError) throw new QuorateError(code, `${file} is damaged: ${error.message}`, { remedy, cause: error })
    if (!(error as NodeJS.ErrnoException).syscall) throw error
    throw new QuorateError(code, `cannot read ${file}: ${messageOf(error)}`, {
      remedy: `Check the file's permissions and its disk. If the file is lost: ${remedy}`,
      cause: error,
    })
  }
}

const readAheadBytesMax = 128 * 1024

/** Gives `use` read access to a file. */
export function withSource<T>(file: string, use: (source: ByteSource) => T): T {
  const descriptor = openSync(file, 'r')
  try {
    const { size } = fstatSync(descriptor)
    let window = { offset: 0, bytes: Buffer.alloc(0) }
    const read = (offset: number, length: number) => {
      const end = window.offset + window.bytes.length
      if (offset < window.offset || offset + length > end) {
        // Reads ahead while the caller moves forward through the file, which saves a system call and a buffer for each page.
        const isSequential = offset >= window.offset && offset <= end + window.bytes.length
        const ahead = isSequential ? Math.min(4 * window.bytes.length, readAheadBytesMax, size - offset) : 0
        const bytes = Buffer.allocUnsafe(Math.max(length, ahead))
        check(readSync(descriptor, bytes, 0, bytes.length, offset) === bytes.length, 'it was truncated while it was being read')
        window = { offset, bytes }
      }
      return window.bytes.subarray(offset - window.offset, offset - window.offset + length)
    }
    return use({ size, read })
  } finally {
    closeSync(descriptor)
  }
}
