/** Files in memory, of which a power failure leaves only the synced contents. */
import type { DiskFile } from '../disk-file.js'

export class SimulatedFile implements DiskFile {
  /** The contents that survive a process crash. */
  cached: Buffer
  /** The contents that survive a power failure. */
  durable: Buffer
  writeBytesMax = Number.POSITIVE_INFINITY
  readonly writes: { at: number; length: number }[] = []
  syncs = 0
  isOpen = true
  onSync = (): void => undefined

  constructor(contents: Buffer) {
    this.cached = Buffer.from(contents)
    this.durable = Buffer.from(contents)
  }

  write(bytes: Buffer, from: number, at: number): number {
    const length = Math.min(bytes.length - from, this.writeBytesMax)
    if (length <= 0) throw new RangeError('nothing is left to write')
    if (at + length > this.size()) this.truncate(at + length)
    this.writes.push({ at, length })
    return bytes.copy(this.cached, at, from, from + length)
  }

  sync(): void {
    this.durable = Buffer.from(this.cached)
    this.syncs++
    this.onSync()
  }

  async syncByThread(): Promise<void> {
    await Promise.resolve()
    this.sync()
  }

  size(): number {
    return this.cached.length
  }

  truncate(bytes: number): void {
    this.cached = Buffer.concat([this.cached], bytes)
  }

  close(): void {
    this.isOpen = false
  }
}
