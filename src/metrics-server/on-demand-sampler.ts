/** Samples kubelets only when a client asks for metrics, so that an idle cluster spends no CPU time or memory on them. */
import type { Cancel, Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import { warning } from '../base/warning.js'
import { coversAll, type Page, readPage, UsageStore } from './usage.js'

export interface SamplerOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** Returns the text of a node's /metrics/resource. */
  read(node: string): Promise<string>
}

/** The earlier and the later page of a node, or none if its kubelet did not respond. */
type Pages = readonly Page[]

/** The samples of several nodes that were taken together. */
interface Sampling {
  readonly pages: Promise<ReadonlyMap<string, Pages>>
  /** Undefined while the kubelets are being read. */
  finishedMs?: number
}

/** A request uses the samples that are being taken, or that were finished within this time. */
const reuseMs = 5_000
/** An autoscaler queries every 15 seconds, so its previous sample is still available to start the next window. */
const keepMs = 60_000
/** The window of a node or a container that has no previous sample. */
const firstWindowMs = 1_000
/** Bounds the connections to a fleet, where one server responds for thousands of nodes. */
const lanes = 16
/** If no kubelet has responded for this long, the remaining nodes are left out, because their fleet probably hangs. */
const silenceMaxMs = 15_000

export class OnDemandSampler {
  readonly #options: SamplerOptions
  readonly #samplings = new Map<string, Sampling>()
  #cancelCleanUp: Cancel = () => undefined

  constructor(options: SamplerOptions) {
    this.#options = options
  }

  /** Returns the current usage of these nodes and their pods. A node whose kubelet does not respond is missing from it. */
  async usageOf(nodes: readonly string[]): Promise<UsageStore> {
    const { clock } = this.#options
    const due = nodes.filter((node) => this.#ageMs(node) > reuseMs)
    const previous = new Map(due.filter((node) => this.#ageMs(node) < keepMs).map((node) => [node, this.#pagesOf(node)]))
    const sampling: Sampling = { pages: this.#sample(due, previous) }
    void sampling.pages.then(() => {
      sampling.finishedMs = clock.monotonic()
    })
    for (const node of due) this.#samplings.set(node, sampling)
    this.#cancelCleanUp()
    this.#cancelCleanUp = clock.timer(keepMs, () => this.#samplings.clear())
    const store = new UsageStore()
    const allPages = await Promise.all(nodes.map((node) => this.#pagesOf(node)))
    for (const [index, node] of nodes.entries()) for (const page of allPages[index] ?? []) store.record(node, page)
    return store
  }

  stop(): void {
    this.#cancelCleanUp()
  }

  #ageMs(node: string): number {
    const sampling = this.#samplings.get(node)
    const nowMs = this.#options.clock.monotonic()
    return sampling ? nowMs - (sampling.finishedMs ?? nowMs) : Number.POSITIVE_INFINITY
  }

  async #pagesOf(node: string): Promise<Pages> {
    return (await this.#samplings.get(node)?.pages)?.get(node) ?? []
  }

  async #sample(nodes: readonly string[], previous: ReadonlyMap<string, Promise<Pages>>): Promise<Map<string, Pages>> {
    const result = new Map<string, Pages>()
    const first = await this.#readAll(nodes)
    for (const [node, page] of first) {
      const before = (await previous.get(node))?.at(-1)
      if (before && coversAll(before, page)) result.set(node, [before, page])
    }
    const incomplete = [...first.keys()].filter((node) => !result.has(node))
    if (incomplete.length > 0) await this.#options.clock.sleep(firstWindowMs)
    for (const [node, page] of await this.#readAll(incomplete)) result.set(node, [first.get(node) as Page, page])
    return result
  }

  async #readAll(nodes: readonly string[]): Promise<Map<string, Page>> {
    const { clock, logger, read } = this.#options
    let respondedMs = clock.monotonic()
    const pages = new Map<string, Page>()
    const queue = nodes.values()
    const lane = async (): Promise<void> => {
      for (const node of queue) {
        if (clock.monotonic() - respondedMs > silenceMaxMs) return
        try {
          pages.set(node, readPage(await read(node), clock.now()))
          respondedMs = clock.monotonic()
        } catch (error) {
          logger.warn(warning('Failed to scrape node', { sameAs: 'Kubernetes' }), { node, error: messageOf(error) })
        }
      }
    }
    await Promise.all(Array.from({ length: lanes }, lane))
    return pages
  }
}
