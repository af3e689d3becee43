/** Holds the engine's records in memory, and makes them durable in a new data directory of etcd. Only etcd reads that directory. */
import { join } from 'node:path'
import { writeFileAtomically } from '../../../base/node/files.js'
import { writeError } from '../../embedded/data-files.js'
import { type DiskFile, openDiskFile, writeWhole } from '../../embedded/disk-file.js'
import type { WriteBatch } from '../../engine/backend.js'
import { MemoryBackend } from '../../memory/memory-backend.js'
import { type FirstMember, WalEncoder } from './wal-encoder.js'

export interface WalOptions extends FirstMember {
  /** It must have no `member` directory yet. */
  readonly dataDir: string
  /** Receives the size of the log after each write. */
  onGrowth(bytes: number): void
  /** Receives the error of a write, after which the engine stops. */
  onFailure(error: Error): void
}

const firstLog = 'member/wal/0000000000000000-0000000000000000.wal'
/** The size of etcd's own files. It recognizes a write that a crash has torn by the zeros after it. */
const fileBytes = 64_000_000

export class WalBackend extends MemoryBackend {
  readonly #options: WalOptions
  readonly #encoder = new WalEncoder()
  readonly #file: DiskFile
  #end: number
  #syncing: Promise<unknown> = Promise.resolve()
  #isClosed = false

  constructor(options: WalOptions) {
    super()
    this.#options = options
    const path = join(options.dataDir, firstLog)
    const head = this.#encoder.head(options)
    writeFileAtomically(path, head, { durable: true })
    this.#end = head.length
    this.#file = openDiskFile(path)
    this.#file.truncate(fileBytes)
  }

  override defer(fn: () => void): void {
    setImmediate(fn)
  }

  override write(batch: WriteBatch): Promise<void> | undefined {
    // A lease can expire while the engine closes. The file then belongs to etcd, which expires the lease itself.
    if (this.#isClosed) throw new Error('the store was closed')
    void super.write(batch)
    if (batch.records.length + batch.leases.size === 0) return undefined
    const written = this.#append(this.#encoder.batch(batch))
    this.#syncing = written.catch((error: Error) => this.#options.onFailure(error))
    return written
  }

  override sizeBytes(): number {
    return this.#end
  }

  override async close(): Promise<void> {
    this.#isClosed = true
    await this.#syncing
    this.#file.close()
    await super.close()
  }

  async #append(bytes: Buffer): Promise<void> {
    try {
      writeWhole(this.#file, bytes, this.#end)
      this.#end += bytes.length
      await this.#file.syncByThread()
    } catch (error) {
      throw writeError(this.#options.dataDir, error)
    }
    this.#options.onGrowth(this.#end)
  }
}
