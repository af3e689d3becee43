import { isReady } from '../../api/conditions.js'
import type { Node } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import type { Metrics } from '../../base/metrics.js'

/** Measures the phases of node startup. Only the kubelet process that registered the node reports them. */
export class NodeStart {
  readonly #clock: Clock
  readonly #startedMs: number
  #triedMs: number | undefined
  #registeredMs: number | undefined
  #readyMs: number | undefined

  /** `bootedMs` is the host's boot time, if the node has the host to itself. */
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

  /** Records the start of registration. */
  registers(): void {
    this.#triedMs ??= this.#clock.now()
  }

  /** Records registration and readiness from an observed Node. */
  seen(node: Node): void {
    const createdMs = Date.parse(node.metadata.creationTimestamp ?? '')
    // API timestamps are truncated to seconds.
    if (!(createdMs + 1_000 > this.#startedMs)) return
    this.#registeredMs ??= this.#clock.now()
    if (isReady(node)) this.#readyMs ??= this.#clock.now()
  }
}
