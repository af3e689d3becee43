import type { Backend, PutEvent, Recovered, RevisionRecord, WriteBatch } from '../engine/backend.js'

/** Stores records by revision. Nothing outlives the process, so every write counts as durable immediately. */
export class MemoryBackend implements Backend {
  readonly #records = new Map<number, RevisionRecord>()
  #sizeBytes = 0

  defer(fn: () => void): void {
    queueMicrotask(fn)
  }

  write(batch: WriteBatch): Promise<void> | undefined {
    for (const record of batch.records) {
      this.#records.set(record.revision, record)
      this.#sizeBytes += valueBytes(record)
    }
    for (const revision of batch.remove ?? []) {
      const record = this.#records.get(revision)
      if (record) this.#sizeBytes -= valueBytes(record)
      this.#records.delete(revision)
    }
    return undefined
  }

  read(revision: number, key: string): PutEvent | undefined {
    const event = this.#records.get(revision)?.events.find((each) => each.key === key)
    return event?.type === 'put' ? event : undefined
  }

  history(from: number, to: number, wants: (key: string) => boolean, visit: (record: RevisionRecord) => boolean): void {
    for (let revision = from; revision <= to; revision++) {
      const record = this.#records.get(revision)
      if (record?.events.some((event) => wants(event.key)) && !visit(record)) return
    }
  }

  recover(): Recovered {
    return { compacted: 0, leases: new Map(), records: [] }
  }

  sizeBytes(): number {
    return this.#sizeBytes
  }

  async close(): Promise<void> {
    this.#records.clear()
  }
}

function valueBytes(record: RevisionRecord): number {
  return record.events.reduce((sum, event) => sum + (event.type === 'put' ? event.value.length : 0), 0)
}
