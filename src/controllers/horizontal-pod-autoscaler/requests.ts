/** Computes the requests that a Utilization target is relative to. All amounts are in milli-units. */
import { quantityMilliValue } from '../../api/quantity.js'
import type { Container, Pod } from '../../api/types/core-v1.js'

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
    if (request === undefined && allocationOf(pod, name)?.limits?.[resource] === undefined)
      throw new Error(`missing request for ${resource} in container ${name} of Pod ${pod.metadata.name}`)
    sum += quantityMilliValue(request ?? '0')
  }
  if (!pod.status?.extraNodeAllocatableResources?.length) return sum
  return sum + (only === undefined ? allocatedToPod(pod, containers, resource) : allocated(pod, only, 'limits', resource))
}

/** Returns the node resources that DRA has allocated to a container. The empty name stands for the whole pod. */
const allocationOf = (pod: Pod, container: string) =>
  pod.status?.extraNodeAllocatableResources?.find(({ containerName }) => (containerName ?? '') === container)

/** A container's requests are its own part of an allocation. Its limits also include the shared part that it can access. */
const allocated = (pod: Pod, container: string, side: 'requests' | 'limits', resource: string): number =>
  quantityMilliValue(allocationOf(pod, container)?.[side]?.[resource] ?? '0')

/** Returns the allocations of the running containers. The shared part counts once, and only as far as they can access it. */
function allocatedToPod(pod: Pod, containers: readonly Container[], resource: string): number {
  let own = 0
  let accessible = 0
  for (const { name } of containers) {
    const request = allocated(pod, name, 'requests', resource)
    own += request
    accessible += Math.max(0, allocated(pod, name, 'limits', resource) - request)
  }
  const shared = Math.max(0, allocated(pod, '', 'requests', resource) - own)
  return own + Math.min(shared, accessible)
}
