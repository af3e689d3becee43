import { amountOf } from '../resource-usage/amount.js'
import type { Pod, PodStatus, ResourceRequirements } from '../types/core-v1.js'

type QosClass = NonNullable<PodStatus['qosClass']>

/**
 * Returns the QoS class. A pod is Guaranteed if every container's CPU and memory requests equal its limits, BestEffort if none has requests
 * or limits, and Burstable otherwise. Pod-level CPU or memory takes precedence over the containers' (KEP-2837).
 */
export function qosClassOf(pod: Pod): QosClass {
  const { spec } = pod
  const own = spec?.resources
  const hasOwn = Object.keys({ ...own?.requests, ...own?.limits }).some((name) => name === 'cpu' || name === 'memory')
  const parts = hasOwn ? [own] : containersOf(pod)
  const [first = 'BestEffort', ...others] = parts.flatMap((part) => [classBy('cpu', part), classBy('memory', part)])
  return others.every((other) => other === first) ? first : 'Burstable'
}

/** Returns the QoS class based on a single resource. */
function classBy(name: string, resources: ResourceRequirements | undefined): QosClass {
  const request = amountOf(resources?.requests?.[name]).nanos
  if (request !== amountOf(resources?.limits?.[name]).nanos) return 'Burstable'
  return request === 0n ? 'BestEffort' : 'Guaranteed'
}

function containersOf({ spec }: Pod): (ResourceRequirements | undefined)[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].map((container) => container.resources)
}
