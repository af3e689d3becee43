/**
 * Implements CrashLoopBackOff. The first restart is immediate, and the delay then doubles from 10 s to 5 min. It resets after a container
 * has run for ten minutes.
 */
const firstMs = 10_000

export class RestartBackoff {
  readonly #initialMs: number
  readonly #maxMs: number
  /** Most pods never restart, and a fleet has one backoff for each of its pods. */
  #entries: Map<string, { delayMs: number; updatedMs: number }> | undefined

  /** `maxMs` is crashLoopBackOff.maxContainerRestartPeriod (KEP-4603). */
  constructor(maxMs = 300_000) {
    this.#initialMs = Math.min(firstMs, maxMs)
    this.#maxMs = maxMs
  }

  /** Returns the restart delay of a container that exited at `finishedMs`. */
  delayOf(container: string, finishedMs: number): number {
    const entry = this.#entries?.get(container)
    if (!entry || this.#expired(entry, finishedMs)) return 0
    return entry.delayMs
  }

  /** Records a restart and increases the delay. */
  restarted(container: string, finishedMs: number, nowMs: number): void {
    const entry = this.#entries?.get(container)
    const delayMs = !entry || this.#expired(entry, finishedMs) ? this.#initialMs : Math.min(entry.delayMs * 2, this.#maxMs)
    this.#entries ??= new Map()
    this.#entries.set(container, { delayMs, updatedMs: nowMs })
  }

  /** Makes the container's next restart immediate. */
  reset(container: string): void {
    this.#entries?.delete(container)
  }

  #expired(entry: { updatedMs: number }, eventMs: number): boolean {
    return eventMs - entry.updatedMs > 2 * this.#maxMs
  }
}
