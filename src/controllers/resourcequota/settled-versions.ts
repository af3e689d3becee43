/**
 * Decides when a quota's usage may be lowered. Admission charges the quota before the object is created, so a recount in between is too low
 * and would admit one object too many. Once the resourceVersion has been stable for a moment, no such create is in flight.
 */
const settleMs = 500

export class SettledVersions {
  readonly #seen = new Map<string, { readonly version: string; readonly sinceMs: number }>()

  /** Returns how long to wait before writing a lower usage. */
  waitMs(key: string, version: string, nowMs: number): number {
    const seen = this.#seen.get(key)
    if (seen?.version === version) return Math.max(0, seen.sinceMs + settleMs - nowMs)
    this.#seen.set(key, { version, sinceMs: nowMs })
    return settleMs
  }

  /** Records the controller's own write, which needs no wait because it is not a charge. */
  wrote(key: string, version: string): void {
    this.#seen.set(key, { version, sinceMs: Number.NEGATIVE_INFINITY })
  }

  forget(key: string): void {
    this.#seen.delete(key)
  }
}
