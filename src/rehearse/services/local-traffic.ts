/** Reports the external traffic that a Service with `externalTrafficPolicy: Local` drops, even while it has ready pods on other nodes. */
import type { Pod, Service } from '../../api/types/core-v1.js'
import type { WorkloadResult } from '../../availability/rehearsal.js'
import { type Inventory, isServing, nodeNameOf, workloadId } from '../inventory.js'
import { someOf } from '../phrases.js'
import type { Scenario } from '../scenarios.js'
import type { Backends } from './backends.js'
import { fewestReady } from './timelines.js'

const annotationPrefix = 'service.beta.kubernetes.io/aws-load-balancer-'

/** A load balancer of AWS with IP targets sends traffic to the pods directly, whatever the policy. */
export function hasLocalTraffic({ metadata: { annotations = {} }, spec }: Service): boolean {
  const hasIpTargets = annotations[`${annotationPrefix}nlb-target-type`] === 'ip' || annotations[`${annotationPrefix}type`] === 'nlb-ip'
  return spec?.externalTrafficPolicy === 'Local' && !hasIpTargets
}

export class LocalTraffic {
  readonly #inventory: Inventory
  readonly #backends: readonly Backends[]

  constructor(inventory: Inventory, backends: readonly Backends[]) {
    this.#inventory = inventory
    this.#backends = backends.filter(({ service }) => hasLocalTraffic(service))
  }

  effects(scenario: Scenario, results: readonly WorkloadResult[]): string[] {
    if (this.#backends.length === 0) return []
    const selected = new Set(scenario.nodes)
    const disrupted = new Set(results.filter(losesReplicas).map(workloadId))
    const stays = (pod: Pod): boolean => !selected.has(nodeNameOf(pod)) || !disrupted.has(this.#inventory.workloadIdOf(pod))
    return this.#backends.flatMap(({ key, service, pods }) => {
      const serving = pods.filter(isServing)
      const kept = new Set(serving.filter(stays).map(nodeNameOf))
      const emptied = [...new Set(serving.map(nodeNameOf))].filter((node) => !kept.has(node)).toSorted()
      if (emptied.length === 0) return []
      const cause = `Service ${key} has externalTrafficPolicy: Local, and loses its pods on ${someOf(emptied)}.`
      const isBalanced = service.spec?.type === 'LoadBalancer'
      const effect = isBalanced ? atLoadBalancer(scenario) : 'External clients must switch to a node that has one.'
      return [`${cause} ${effect}`]
    })
  }
}

function atLoadBalancer({ type }: Scenario): string {
  const dropped = "Traffic sent there is dropped until the load balancer's health check fails"
  return type === 'lose' ? `${dropped}.` : `${dropped}, unless the pods keep serving that long while they terminate.`
}

function losesReplicas({ timeline = [] }: WorkloadResult): boolean {
  return fewestReady(timeline) < (timeline[0]?.ready ?? 0)
}
