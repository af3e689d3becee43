/** Reads the file of a saved cluster in one pass. No entry's name is ever used as a path. */
import { posix } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import { crc32 } from 'node:zlib'
import compareVersions from 'semver/functions/compare.js'
import validVersion from 'semver/functions/valid.js'
import { packageVersion } from '../../api/version.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withCurrentSettings } from '../config/layout/earlier-settings.js'
import { checksumEntry, manifestEntry, pieceBytes, pieceEntry } from './entries.js'
import { EntryFinder, type OwnEntry } from './entry-finder.js'
import { formatVersion, invalidField, type Manifest, manifestBytesMax } from './manifest.js'
import { entriesOfFile } from './unpack.js'

export interface SavedSource {
  readonly path: string
  readonly manifest: Manifest
  /**
   * Passes the named parts to `use` in turn, and then verifies the whole file. Nothing may start from the parts before it has returned. If
   * the file is damaged, it throws that error instead of the one that `use` has as a result.
   */
  readParts(names: readonly string[], use: (name: string, content: AsyncIterable<Buffer>) => Promise<void>): Promise<void>
}

const checksumBytesMax = 16

/** Opens the file for the duration of `use`. Throws QuorateError: FileUnreadable, FileUnwritable, SavedClusterDamaged or SavedClusterTooNew. */
export async function withSavedCluster<T>(path: string, use: (source: SavedSource) => Promise<T>): Promise<T> {
  const finder = new EntryFinder(entriesOfFile(path))
  try {
    const reader = new Reader(path, finder)
    const manifest = await reader.readManifest()
    return await use({ path, manifest, readParts: (names, usePart) => reader.readParts(manifest, names, usePart) })
  } finally {
    await finder.close()
  }
}

const isManifest = (name: string): boolean => posix.basename(name) === manifestEntry

class Reader {
  readonly #path: string
  readonly #finder: EntryFinder
  /** The directory of the manifest, in an archive that was packed again. */
  #directory = ''
  #checksum = 0
  /** The first failure to read a part, for which its consumer may report another error. */
  #failure: QuorateError | undefined

  constructor(path: string, finder: EntryFinder) {
    this.#path = path
    this.#finder = finder
  }

  async readManifest(): Promise<Manifest> {
    const entry = await this.#finder.find(isManifest).catch((error: unknown) => {
      throw readError(this.#path, error, notSaved(`${this.#path} is not a saved cluster, or is damaged`))
    })
    if (!entry) throw notSaved(`${this.#path} is not a saved cluster: the archive has no ${manifestEntry}`)
    this.#directory = posix.dirname(entry.name)
    try {
      return await this.#parseManifest(await this.#text(entry, manifestBytesMax))
    } catch (error) {
      throw readError(this.#path, error)
    }
  }

  async readParts(manifest: Manifest, names: readonly string[], use: Parameters<SavedSource['readParts']>[1]): Promise<void> {
    const parts = names.map((name) => ({ name, chunks: this.#part(name) }))
    const verify = async (): Promise<void> => {
      for (const { chunks } of parts) await this.#finish(chunks)
      await this.#verifyEnd(manifest).catch((error: unknown) => {
        throw readError(this.#path, error)
      })
    }
    for (const { name, chunks } of parts) {
      // A consumer that fails must not end the generator, because the checksum needs the rest of the part.
      await use(name, { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) }).catch(async (error: unknown) => {
        if (error instanceof QuorateError && error.code !== 'Interrupted') await verify()
        throw error
      })
      await this.#finish(chunks)
    }
    await verify()
  }

  async #parseManifest(text: string): Promise<Manifest> {
    const stored = parseJson(this.#path, text)
    const data = isRecord(stored) ? { ...stored, cluster: withCurrentSettings(stored.cluster) } : stored
    const { format, savedBy } = isRecord(stored) ? stored : ({} as Record<string, unknown>)
    if (typeof format === 'number' && format > formatVersion) throw tooNew(this.#path, `format version ${format}`, savedBy)
    const field = invalidField(data)
    if (field === undefined) return data as Manifest
    if (isLaterRelease(savedBy)) throw tooNew(this.#path, `a value for ${field}`, savedBy)
    // Only the rest of the archive can show that the file is damaged.
    await this.#finder.remainingNames()
    throw new QuorateError('SavedClusterDamaged', `cannot restore ${this.#path}: its manifest has an invalid or unknown field: ${field}`, {
      remedy: 'Restore it with the build of Quorate that saved it. If the file has been changed, use the original. No cluster was created.',
    })
  }

  async *#part(name: string): AsyncGenerator<Buffer> {
    try {
      let piece: OwnEntry | undefined = await this.#require(pieceEntry(name, 0))
      for (let number = 1; piece; number++) {
        yield* this.#chunks(piece)
        const isNext = this.#named(pieceEntry(name, number))
        // A search for a piece after the last one would copy the rest of the archive.
        piece = await (piece.size < pieceBytes ? this.#finder.findAtHand(isNext) : this.#finder.find(isNext))
      }
    } catch (error) {
      this.#failure = readError(this.#path, error)
      throw this.#failure
    }
  }

  /** Reads the chunks that the consumer of a part has left. */
  async #finish(chunks: AsyncGenerator<Buffer>): Promise<void> {
    while (!(await chunks.next()).done);
    if (this.#failure) throw this.#failure
  }

  async #verifyEnd({ savedBy }: Manifest): Promise<void> {
    const actual = this.#checksum
    const stored = await this.#text(await this.#require(checksumEntry), checksumBytesMax)
    const others = await this.#finder.remainingNames()
    if (others.some(isManifest))
      throw new QuorateError('SavedClusterDamaged', `${this.#path} has more than one saved cluster`, {
        remedy: 'Extract the archive, and pack the files of one cluster with tar. No cluster was created.',
      })
    if (stored === `${actual}\n`) return
    // The checksum also covers the parts that only a later release asks for.
    const unknown = others.find((name) => name.endsWith(pieceEntry('', 0)))
    if (unknown && isLaterRelease(savedBy)) throw tooNew(this.#path, `the entry ${escapeLine(unknown)}`, savedBy)
    throw damaged(this.#path, 'its checksum is wrong')
  }

  #named(name: string): (candidate: string) => boolean {
    return (candidate) => candidate === posix.join(this.#directory, name)
  }

  async #require(name: string): Promise<OwnEntry> {
    const entry = await this.#finder.find(this.#named(name))
    if (!entry) throw damaged(this.#path, `it lacks the entry ${name}`)
    return entry
  }

  #text(entry: OwnEntry, bytesMax: number): Promise<string> {
    if (entry.size > bytesMax) throw damaged(this.#path, `its entry ${posix.basename(entry.name)} has more than ${bytesMax} bytes`)
    return textOf(this.#chunks(entry))
  }

  async *#chunks(entry: OwnEntry): AsyncGenerator<Buffer> {
    for await (const chunk of entry.open()) {
      this.#checksum = crc32(chunk, this.#checksum)
      yield chunk
    }
  }
}

function parseJson(path: string, text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw damaged(path, 'its manifest is not JSON')
  }
}

function isLaterRelease(version: unknown): version is string {
  return typeof version === 'string' && validVersion(version) !== null && compareVersions(version, packageVersion) > 0
}

/** Returns the error for a failed read. `ofContent` is the one for bytes that are no valid archive. */
function readError(path: string, error: unknown, ofContent = damaged(path, escapeLine(messageOf(error)))): QuorateError {
  if (error instanceof QuorateError) return error
  if (!(error as NodeJS.ErrnoException).syscall) return ofContent
  return new QuorateError('FileUnreadable', `cannot read ${path}: ${messageOf(error)}`, { remedy: 'Specify a file from `quorate save`.' })
}

function notSaved(message: string): QuorateError {
  return new QuorateError('SavedClusterDamaged', message, {
    remedy:
      'Specify a file from `quorate save`, and extract it first if it is in another archive. For manifests or an export, use --from. ' +
      'For a snapshot, use `quorate etcd snapshot restore`.',
  })
}

function tooNew(path: string, unknown: string, savedBy: unknown): QuorateError {
  const release = isLaterRelease(savedBy) ? `${escapeLine(savedBy)}, which saved the file` : 'the release that saved the file'
  return new QuorateError('SavedClusterTooNew', `${path} has ${unknown}, which Quorate ${packageVersion} cannot read`, {
    remedy: `Upgrade Quorate to ${release}, or to a later release. No cluster was created.`,
  })
}

function damaged(path: string, cause: string): QuorateError {
  return new QuorateError('SavedClusterDamaged', `the saved cluster ${path} is incomplete or damaged: ${cause}`, {
    remedy: 'Copy or download the file again, or save the cluster again. No cluster was created.',
  })
}
