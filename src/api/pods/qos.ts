import { amountOf } from '../resource-usage/amount.js'
import type { Pod, PodStatus, ResourceRequirements } from '../types/core-v1.js'

type QosClass = NonNullable<PodStatus['qosClass']>

/**
 * Returns the QoS class. A pod is Guaranteed if every container's CPU and memory requests equal its limits, BestEffort if none has requests
 * or limits, and Burstable otherwise. Pod-level resources take precedence over the containers' (KEP-2837).
 */
export function qosClassOf(pod: Pod): QosClass {
  const { spec } = pod
  const own = spec?.resources
  const hasOwn = own && Object.keys({ ...own.requests, ...own.limits }).length > 0
  const parts: (ResourceRequirements | undefined)[] = hasOwn ? [own] : containersOf(pod)
  const cpu = classBy('cpu', parts)
  return cpu !== 'Burstable' && cpu === classBy('memory', parts) ? cpu : 'Burstable'
}

/** Returns the QoS class based on a single resource. */
function classBy(name: string, parts: readonly (ResourceRequirements | undefined)[]): QosClass {
  let requests = 0n
  let limits = 0n
  let isLimited = true
  for (const part of parts) {
    const request = amountOf(part?.requests?.[name]).nanos
    const limit = amountOf(part?.limits?.[name]).nanos
    if (request > 0n) requests += request
    if (limit > 0n) limits += limit
    else isLimited = false
  }
  if (requests === 0n && limits === 0n) return 'BestEffort'
  return isLimited && requests === limits ? 'Guaranteed' : 'Burstable'
}

function containersOf({ spec }: Pod): (ResourceRequirements | undefined)[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].map((container) => container.resources)
}
