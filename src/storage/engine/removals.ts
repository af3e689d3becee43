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
  #lastStep: Promise<void> = Promise.resolve()
  #working: Promise<void> | undefined

  constructor(clock: Clock, remove: (revisions: readonly number[]) => Promise<void>) {
    this.#clock = clock
    this.#remove = remove
  }

  /** Queues records, and takes the first step. Records that a crash leaves behind are removed by the next compaction. */
  add(revisions: readonly number[]): Promise<void> {
    // The oldest go first. Otherwise a crash could leave a put without the deletion that followed it, and the key would come back.
    this.#queued = this.#queued.concat(revisions.toSorted((a, b) => a - b))
    const first = this.#step()
    this.#working ??= this.#work()
    // A failed write stops the engine, which reports it to every later call.
    this.#working.catch(() => undefined)
    return first
  }

  /** Resolves when all records have been removed. */
  async finished(): Promise<void> {
    await Promise.all([this.#working, this.#lastStep])
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.allSettled([this.#working, this.#lastStep])
  }

  async #work(): Promise<void> {
    try {
      await this.#lastStep
      while (this.#queued.length > 0) {
        await this.#clock.sleep(pauseMs, this.#stopping.signal)
        await this.#step()
      }
    } finally {
      this.#working = undefined
    }
  }

  /** The steps of overlapping compactions run one at a time, which keeps their order. */
  #step(): Promise<void> {
    const revisions = this.#queued.splice(0, stepRecords)
    this.#lastStep = this.#lastStep.then(() => this.#remove(revisions))
    return this.#lastStep
  }
}
