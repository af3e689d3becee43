/** Moves verified downloads into place. Only the named binaries leave an archive, so its entries never choose a path. */
import { chmodSync, closeSync, createWriteStream, fsyncSync, lstatSync, openSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { messageOf, QuorateError } from '../../base/errors.js'
import { renameSync } from '../../base/node/busy-files.js'
import { makeDirectory, remove } from '../../base/node/files.js'
import { runProgram } from '../../base/node/run-program.js'
import { zipEntries } from '../../copy/read/trees/archive-formats.js'
import type { ReleaseFile } from './sources.js'

/** The file names of an archive's binaries, and their directory in it. */
export interface Contents {
  readonly prefix: string
  readonly binaries: readonly string[]
}

const binaryBytesMax = 2 ** 30

/** Replaces an archive with its binaries. */
export async function unpack({ name }: ReleaseFile, contents: Contents, archive: string): Promise<void> {
  const directory = dirname(archive)
  const unpacked = join(directory, '.unpacked')
  const { binaries } = contents
  const isZip = name.endsWith('.zip')
  remove(unpacked)
  makeDirectory(unpacked)
  try {
    await (isZip ? extractZip : extractTar)(archive, contents, unpacked)
    if (!binaries.every((binary) => lstatSync(join(unpacked, binary)).isFile())) throw new Error('a binary is not a regular file')
    // The first binary is installed last, because its presence stands for the whole archive.
    for (const binary of binaries.toReversed()) install(join(unpacked, binary), join(directory, binary))
    remove(archive)
  } catch (error) {
    throw new QuorateError('ProgramFailed', `cannot unpack ${name}: ${messageOf(error).trim()}`, {
      remedy: `Check ${isZip ? '' : 'that tar and gzip are installed and '}that the disk has free space, and try again.`,
      cause: error,
    })
  } finally {
    remove(unpacked)
  }
}

async function extractTar(archive: string, { prefix, binaries }: Contents, directory: string): Promise<void> {
  const members = binaries.map((binary) => `${prefix}/${binary}`)
  const flags = ['--no-same-owner', `--strip-components=${prefix.split('/').length}`]
  // The path is relative, because GNU tar takes a Windows drive letter for a host name.
  await runProgram('tar', ['-xzf', `../${basename(archive)}`, ...flags, ...members], { cwd: directory })
}

async function extractZip(archive: string, { prefix, binaries }: Contents, directory: string): Promise<void> {
  const missing = new Set(binaries)
  for await (const entry of zipEntries({ input: archive, source: 'the archive', assertWithinLimits: () => undefined })) {
    const binary = [...missing].find((each) => entry.isFile && entry.name === `${prefix}/${each}`)
    if (binary === undefined) continue
    if (entry.size > binaryBytesMax) throw new Error(`${binary} is too large`)
    await pipeline(entry.open(), createWriteStream(join(directory, binary), { mode: 0o600 }))
    missing.delete(binary)
  }
  if (missing.size > 0) throw new Error(`it does not have ${[...missing].join(', ')}`)
}

/** The contents reach the disk before the name does, so that a power failure cannot leave a truncated binary. */
export function install(from: string, to: string): void {
  chmodSync(from, 0o755)
  // Windows flushes only a file that is open for writing.
  const descriptor = openSync(from, 'r+')
  try {
    fsyncSync(descriptor)
  } finally {
    closeSync(descriptor)
  }
  renameSync(from, to)
}
