import type { Node } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import type { Metrics } from '../../base/metrics.js'

/** How long a machine took to become a node: told once it has, by the process that registered it. Nothing of a node that was one before. */
export class NodeStart {
  readonly #clock: Clock
  readonly #startedMs: number
  #triedMs: number | undefined
  #registeredMs: number | undefined
  #readyMs: number | undefined

  /** `bootedMs`: when the machine came up, where it is the node's own. */
  constructor(metrics: Metrics, clock: Clock, bootedMs?: number) {
    this.#clock = clock
    this.#startedMs = clock.now()
    const gauge = (phase: string, help: string, fromMs: () => number | undefined, toMs: () => number | undefined) =>
      metrics.gaugeOf(`kubelet_node_startup_${phase}duration_seconds`, help, [], () => {
        const [from, to] = [fromMs(), toMs()]
        return this.#registeredMs === undefined || from === undefined || to === undefined ? [] : [[[], Math.max(0, to - from) / 1000]]
      })
    const [booted, started] = [() => bootedMs, () => this.#startedMs]
    const [tried, registered, ready] = [() => this.#triedMs, () => this.#registeredMs, () => this.#readyMs]
    gauge('pre_kubelet_', 'Seconds from host boot until the kubelet started.', booted, started)
    gauge('pre_registration_', 'Seconds from kubelet start until node registration began.', started, tried)
    gauge('registration_', 'Duration of node registration, in seconds.', tried, registered)
    gauge('post_registration_', 'Seconds from node registration until the node was ready.', registered, ready)
    gauge('', 'Seconds from host boot until the node was ready.', booted, ready)
  }

  /** The node is about to be registered. */
  registers(): void {
    this.#triedMs ??= this.#clock.now()
  }

  /** The API shows the node. */
  seen({ metadata, status }: Node): void {
    const createdMs = Date.parse(metadata.creationTimestamp ?? '')
    // Times of the API are whole seconds.
    if (!(createdMs + 1_000 > this.#startedMs)) return
    this.#registeredMs ??= this.#clock.now()
    const isReady = status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True')
    if (isReady) this.#readyMs ??= this.#clock.now()
  }
}
