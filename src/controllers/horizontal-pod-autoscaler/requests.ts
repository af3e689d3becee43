/** Computes the requests that a Utilization target is relative to. All amounts are in milli-units. */
import { quantityMilliValue } from '../../api/quantity.js'
import type { Pod } from '../../api/types/core-v1.js'

/** Returns the request of a pod, or of its container `only`. Throws if a container has no request, because utilization is then undefined. */
export function requestOf(pod: Pod, resource: string, only?: string): number {
  // Pod-level requests (KEP-2837) take precedence, unless the metric is for one container.
  const podLevel = pod.spec?.resources?.requests?.[resource]
  if (only === undefined && podLevel !== undefined) return quantityMilliValue(podLevel)
  const sidecars = (pod.spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always')
  const containers = [...sidecars, ...(pod.spec?.containers ?? [])].filter(({ name }) => only === undefined || name === only)
  if (containers.length === 0) throw new Error(`container ${only} not found in Pod ${pod.metadata.name}`)
  let sum = 0
  for (const { name, resources } of containers) {
    const request = resources?.requests?.[resource]
    if (request === undefined) throw new Error(`missing request for ${resource} in container ${name} of Pod ${pod.metadata.name}`)
    sum += quantityMilliValue(request)
  }
  return sum
}
