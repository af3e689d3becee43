import { parseApiVersion } from '../../api/object.js'
import type { Clock } from '../../base/clock.js'
import { type DiscoveredResource, type Discovery, kindKey } from '../../client/served-resources.js'

/** The minimum interval between discovery refreshes caused by an unknown kind. */
const refreshMsMin = 10_000

/** Maps each served kind and version to its resource. */
export class Kinds {
  readonly #clock: Clock
  readonly #refresh: () => Promise<void>
  #byKind: ReadonlyMap<string, DiscoveredResource> = new Map()
  #refreshedAtMs = Number.NEGATIVE_INFINITY

  /** `refresh` must run discovery and pass the result to `set`. */
  constructor(clock: Clock, refresh: () => Promise<void>) {
    this.#clock = clock
    this.#refresh = refresh
  }

  set({ all }: Discovery): void {
    this.#byKind = new Map(all.map((resource) => [kindKey(resource), resource]))
    this.#refreshedAtMs = this.#clock.monotonic()
  }

  /** Returns the kind's resource, or undefined if it is not served. An unknown kind triggers a rate-limited discovery refresh. */
  async find(apiVersion: string, kind: string): Promise<DiscoveredResource | undefined> {
    const key = kindKey({ ...parseApiVersion(apiVersion), kind })
    if (!this.#byKind.has(key) && this.#clock.monotonic() - this.#refreshedAtMs >= refreshMsMin) await this.#refresh()
    return this.#byKind.get(key)
  }
}
