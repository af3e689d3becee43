/**
 * The proxy is healthy unless a change has been pending for too long. /healthz also fails while the node is being deleted, so that load
 * balancers drain it (KEP-3836). /livez ignores the node, because a restart would not help.
 */
import type { IpFamily } from '../../api/ip.js'
import type { Node } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'

const toBeDeletedTaint = 'ToBeDeletedByClusterAutoscaler'

export interface HealthResponse {
  readonly status: 200 | 503
  readonly text: string
}

export class ProxyHealth {
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #oldestPendingMs = new Map<IpFamily, number>()
  #lastUpdatedMs = 0
  #nodeEligible = true

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock
    this.#timeoutMs = timeoutMs
  }

  queued(family: IpFamily): void {
    if (!this.#oldestPendingMs.has(family)) this.#oldestPendingMs.set(family, this.#clock.now())
  }

  updated(family: IpFamily): void {
    this.#oldestPendingMs.delete(family)
    this.#lastUpdatedMs = this.#clock.now()
  }

  /** Pass undefined for a deleted node. Before the first call, the node counts as eligible. */
  syncNode(node: Node | undefined): void {
    this.#nodeEligible =
      node !== undefined && !node.metadata.deletionTimestamp && !node.spec?.taints?.some(({ key }) => key === toBeDeletedTaint)
  }

  get isHealthy(): boolean {
    return [...this.#oldestPendingMs.values()].every((sinceMs) => this.#clock.now() - sinceMs < this.#timeoutMs)
  }

  healthz(): HealthResponse {
    return this.#answer(this.isHealthy && this.#nodeEligible, `, "nodeEligible": ${this.#nodeEligible}`)
  }

  livez(): HealthResponse {
    return this.#answer(this.isHealthy, '')
  }

  #answer(healthy: boolean, more: string): HealthResponse {
    const nowMs = this.#clock.now()
    // As upstream, a healthy proxy reports the current time as its last update.
    const [updated, current] = [healthy ? nowMs : this.#lastUpdatedMs, nowMs].map((ms) => JSON.stringify(goTime(ms)))
    return { status: healthy ? 200 : 503, text: `{"lastUpdated": ${updated},"currentTime": ${current}${more}}` }
  }
}

/** Formats a time as Go does: "2006-01-02 15:04:05.999 +0000 UTC". */
function goTime(ms: number): string {
  return `${new Date(ms).toISOString().replace('T', ' ').slice(0, -1)} +0000 UTC`
}
