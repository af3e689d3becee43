/** Removes the records that compactions have made unreachable, in steps between which the store serves requests. */
import type { Clock } from '../../base/clock.js'

/** The embedded store serves nothing while it removes records, which takes about a second for 75,000 of them. */
const stepRecords = 4_000
const pauseMs = 50

export class Removals {
  readonly #clock: Clock
  readonly #remove: (revisions: readonly number[]) => Promise<void>
  readonly #stopping = new AbortController()
  #queued: number[] = []
  #working: Promise<void> | undefined

  constructor(clock: Clock, remove: (revisions: readonly number[]) => Promise<void>) {
    this.#clock = clock
    this.#remove = remove
  }

  /** Queues records, and takes the first step. Records that a crash leaves behind are removed by the next compaction. */
  async add(revisions: readonly number[]): Promise<void> {
    // The oldest go first. Otherwise a crash could leave a put without the deletion that followed it, and the key would come back.
    this.#queued = this.#queued.concat(revisions.toSorted((a, b) => a - b))
    await this.#step()
    if (this.#queued.length === 0 || this.#working) return
    this.#working = this.#work()
    // A failed write stops the engine, which reports it to every later call.
    this.#working.catch(() => undefined)
  }

  /** Resolves when no record is queued. */
  async finished(): Promise<void> {
    await this.#working
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#working?.catch(() => undefined)
  }

  async #work(): Promise<void> {
    try {
      while (this.#queued.length > 0) {
        await this.#clock.sleep(pauseMs, this.#stopping.signal)
        await this.#step()
      }
    } finally {
      this.#working = undefined
    }
  }

  #step(): Promise<void> {
    return this.#remove(this.#queued.splice(0, stepRecords))
  }
}
