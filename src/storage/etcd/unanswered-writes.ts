/**
 * Detects writes that were lost with a failed leader, which etcd reports only after seven seconds. When a write is slow, its key is read.
 * If the term is newer and the key is unchanged, the write is abandoned so that the caller can resend it. In the same term, etcd is only
 * slow, and resending would add load.
 */
import type { Cancel, Clock } from '../../base/clock.js'

export interface UnansweredWrite {
  readonly key: string
  /** The revision that the write expects, or 0 if the key must not exist. */
  readonly revision: number
  /** The latest known Raft term when the write was sent. */
  readonly term: number
  readonly sentAtMs: number
  giveUp(): void
}

export interface UnansweredWritesOptions {
  readonly clock: Clock
  /** Returns the key's current revision, or 0 if it does not exist, and the Raft term of the response. */
  read(key: string): Promise<{ readonly revision: number; readonly term: number }>
}

/** An election takes one to two seconds. */
const slowWriteMs = 1_000

export class UnansweredWrites {
  readonly #options: UnansweredWritesOptions
  readonly #writes = new Set<UnansweredWrite>()
  #cancel: Cancel | undefined

  constructor(options: UnansweredWritesOptions) {
    this.#options = options
  }

  add(write: UnansweredWrite): void {
    this.#writes.add(write)
    if (!this.#cancel) this.#watch()
  }

  delete(write: UnansweredWrite): void {
    this.#writes.delete(write)
  }

  close(): void {
    this.#writes.clear()
    this.#cancel?.()
  }

  /** All writes share one timer, because slow writes are rare. */
  #watch(): void {
    this.#cancel = this.#options.clock.timer(slowWriteMs, () => {
      // If a read fails, the next check tries again.
      const checked = this.#abandonLostWrites().catch(() => undefined)
      void checked.then(() => {
        this.#cancel = undefined
        if (this.#writes.size > 0) this.#watch()
      })
    })
  }

  async #abandonLostWrites(): Promise<void> {
    const { clock, read } = this.#options
    const old = [...this.#writes].filter(({ sentAtMs }) => clock.monotonic() - sentAtMs >= slowWriteMs)
    const [first] = old
    if (!first || (await read(first.key)).term <= first.term) return
    await Promise.all(
      old.map(async (write) => {
        const { revision, term } = await read(write.key)
        if (this.#writes.has(write) && revision === write.revision && term > write.term) write.giveUp()
      }),
    )
  }
}
