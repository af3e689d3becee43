import type { Clock } from '../../base/clock.js'

interface Expected {
  creations: number
  readonly deletions: Set<string>
  readonly setAtMs: number
}

/** Expectations expire after this time, in case a watch event was lost or the write never happened. */
const expireMs = 5 * 60_000

/**
 * Tracks the creations and deletions that a controller has requested but not yet observed, like upstream's ControllerExpectations. Until
 * they are observed, the cache is stale, and acting on it would create or delete too many objects.
 */
export class Expectations {
  readonly #clock: Clock
  readonly #byKey = new Map<string, Expected>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Records the writes that are about to be sent. Each of `deletions` must identify one object, such as "namespace/name/uid". */
  expect(key: string, creations: number, deletions: readonly string[] = []): void {
    this.#byKey.set(key, { creations, deletions: new Set(deletions), setAtMs: this.#clock.monotonic() })
  }

  /** Records that a creation was observed or that its request failed. */
  created(key: string): void {
    const expected = this.#byKey.get(key)
    if (expected) expected.creations--
  }

  /** Records that a deletion was observed or that its request failed. */
  deleted(key: string, name: string): void {
    this.#byKey.get(key)?.deletions.delete(name)
  }

  satisfied(key: string): boolean {
    const expected = this.#byKey.get(key)
    if (!expected) return true
    if (expected.creations <= 0 && expected.deletions.size === 0) return true
    return this.#clock.monotonic() - expected.setAtMs > expireMs
  }

  forget(key: string): void {
    this.#byKey.delete(key)
  }
}
