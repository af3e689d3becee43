/** Reads the file of a saved cluster in one pass. No entry's name is ever used as a path. */
import { crc32 } from 'node:zlib'
import { messageOf, QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import type { Entry } from '../../copy/read/trees/archive-formats.js'
import { checksumEntry, entriesOfFile, manifestEntry, pieceEntry } from './entries.js'
import { formatVersion, invalidField, type Manifest, manifestBytesMax } from './manifest.js'

export interface SavedSource {
  readonly manifest: Manifest
  /**
   * Passes the named parts to `use` in turn, and then verifies the whole file. Nothing may start from the parts before it has returned. If
   * the file is damaged, it throws that error instead of the one that `use` has as a result.
   */
  readParts(names: readonly string[], use: (name: string, content: AsyncIterable<Buffer>) => Promise<void>): Promise<void>
}

const checksumBytesMax = 16

/** Opens the file for the duration of `use`. Throws QuorateError: FileUnreadable, SavedClusterDamaged or SavedClusterTooNew. */
export async function withSavedCluster<T>(path: string, use: (source: SavedSource) => Promise<T>): Promise<T> {
  const reader = new EntryReader(path)
  try {
    const manifest = parseManifest(path, await reader.manifestText())
    return await use({ manifest, readParts: (names, usePart) => readParts(reader, names, usePart) })
  } finally {
    await reader.close()
  }
}

async function readParts(reader: EntryReader, names: readonly string[], use: Parameters<SavedSource['readParts']>[1]): Promise<void> {
  for (const name of names) {
    await reader.expect(pieceEntry(name, 0))
    await use(name, reader.part(name)).catch(async (error: unknown) => {
      if (error instanceof QuorateError && error.code !== 'Interrupted') await reader.verifyRest()
      throw error
    })
  }
  await reader.expect(checksumEntry)
  await reader.verifyRest()
}

/** Has one entry of lookahead, and remembers the first failure, because a consumer of a part may report another error for it. */
class EntryReader {
  readonly #path: string
  readonly #entries: AsyncGenerator<Entry>
  #current: { readonly entry: Entry; readonly chunks: AsyncIterator<Buffer> } | undefined
  #checksum = 0
  #failure: QuorateError | undefined
  /** Lets the verification wait for a read that a failed consumer has left behind. */
  #reading: Promise<unknown> = Promise.resolve()

  constructor(path: string) {
    this.#path = path
    this.#entries = entriesOfFile(path)
  }

  async manifestText(): Promise<string> {
    await this.#advance().catch((error: QuorateError) => {
      if (error.code === 'FileUnreadable') throw error
    })
    if (this.#current?.entry.name !== manifestEntry)
      throw new QuorateError('SavedClusterDamaged', `${this.#path} is not a saved cluster, or its start is damaged`, {
        remedy:
          'Specify a file from `quorate save`. For manifests or an export, use --from. For a snapshot, use `quorate etcd snapshot restore`.',
      })
    return this.#text(manifestBytesMax)
  }

  async expect(name: string): Promise<void> {
    if (this.#current?.entry.name === name) return
    await this.verifyRest()
    throw damaged(this.#path, `it lacks the entry ${name}`)
  }

  async *part(name: string): AsyncGenerator<Buffer> {
    for (let number = 0; this.#current?.entry.name === pieceEntry(name, number); number++)
      for (let chunk = await this.#read(); chunk; chunk = await this.#read()) yield chunk
  }

  /** Reads to the end of the file. */
  async verifyRest(): Promise<void> {
    await this.#reading
    while (this.#current && this.#current.entry.name !== checksumEntry) await this.#read()
    const actual = this.#checksum
    const stored = this.#current && (await this.#text(checksumBytesMax))
    if (stored !== `${actual}\n` || this.#current) throw damaged(this.#path, 'its checksum is wrong or missing')
  }

  async close(): Promise<void> {
    await this.#entries.return(undefined)
  }

  async #text(bytesMax: number): Promise<string> {
    const { name, size = 0 } = this.#current?.entry ?? {}
    if (size > bytesMax) throw damaged(this.#path, `its entry ${name} has more than ${bytesMax} bytes`)
    const chunks: Buffer[] = []
    for (let chunk = await this.#read(); chunk; chunk = await this.#read()) chunks.push(chunk)
    return Buffer.concat(chunks).toString()
  }

  /** Returns the next chunk of the current entry. At the entry's end, it returns undefined and moves to the next one. */
  #read(): Promise<Buffer | undefined> {
    const read = this.#reading.then(async () => {
      const chunk: Buffer | undefined = await this.#guarded(async () => (await this.#current?.chunks.next())?.value)
      if (chunk) this.#checksum = crc32(chunk, this.#checksum)
      else await this.#advance()
      return chunk
    })
    this.#reading = read.catch(() => undefined)
    return read
  }

  async #advance(): Promise<void> {
    const entry: Entry | undefined = (await this.#guarded(() => this.#entries.next())).value
    this.#current = entry && { entry, chunks: entry.open()[Symbol.asyncIterator]() }
  }

  async #guarded<T>(read: () => Promise<T>): Promise<T> {
    if (this.#failure) throw this.#failure
    try {
      return await read()
    } catch (error) {
      this.#failure = (error as NodeJS.ErrnoException).syscall
        ? new QuorateError('FileUnreadable', `cannot read ${this.#path}: ${messageOf(error)}`, {
            remedy: 'Specify a file from `quorate save`.',
          })
        : damaged(this.#path, messageOf(error))
      throw this.#failure
    }
  }
}

function parseManifest(path: string, text: string): Manifest {
  let data: unknown
  try {
    data = JSON.parse(text)
  } catch {
    throw damaged(path, 'its manifest is not JSON')
  }
  if (isRecord(data) && typeof data.format === 'number' && data.format > formatVersion)
    throw new QuorateError('SavedClusterTooNew', `${path} has format version ${data.format}, which this release cannot read`, {
      remedy: 'Upgrade Quorate to the release that saved the file, or to a later one.',
    })
  const field = invalidField(data)
  if (field !== undefined) throw damaged(path, `its manifest has an invalid or unknown field: ${field}`)
  return data as Manifest
}

function damaged(path: string, cause: string): QuorateError {
  return new QuorateError('SavedClusterDamaged', `the saved cluster ${path} is incomplete or damaged: ${cause}`, {
    remedy: 'Copy or download the file again, or save the cluster again. No cluster was created.',
  })
}
