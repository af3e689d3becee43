/** Adds the node's resources that come with a pod's DRA devices, which kube-scheduler lists in status.extraNodeAllocatableResources. */
import type { AnyContainer } from '../../api/pods/containers.js'
import { quantityValue } from '../../api/quantity.js'
import { addAmounts, amountOf, formatAmount } from '../../api/resource-usage/amount.js'
import type { ExtraNodeAllocatableResource, Pod, ResourceRequirements } from '../../api/types/core-v1.js'
import { isSidecar } from './containers.js'

/** Returns the entry of a container. The empty name stands for the whole pod. */
export function extraOf({ status }: Pod, name: string): Partial<ExtraNodeAllocatableResource> {
  return status?.extraNodeAllocatableResources?.find(({ containerName }) => containerName === name) ?? {}
}

/** Returns the sum of two quantities, either of which can be missing. */
export function withExtra(own: string | undefined, extra: string | undefined): string | undefined {
  return own === undefined || extra === undefined ? (own ?? extra) : formatAmount(addAmounts(amountOf(own), amountOf(extra)))
}

/** Returns a container's limits with its extra resources. A resource without a limit stays unlimited, but huge pages default to zero. */
export function limitsWithExtra(pod: Pod, { name, resources }: AnyContainer): NonNullable<ResourceRequirements['limits']> {
  const limits = { ...resources?.limits }
  for (const [resource, extra] of Object.entries(extraOf(pod, name).limits ?? {})) {
    const startsAtZero = resource.startsWith('hugepages-') && pod.spec?.resources?.limits?.[resource] === undefined
    if (startsAtZero || quantityValue(limits[resource]) > 0) limits[resource] = withExtra(limits[resource], extra) ?? extra
  }
  return limits
}

/** Returns a container's own extra memory, plus its part of the memory that it shares with other containers of the pod. */
export function extraMemoryRequest(pod: Pod, name: string): number {
  if (!pod.status?.extraNodeAllocatableResources) return 0
  const own = (container: string): number => quantityValue(extraOf(pod, container).requests?.memory)
  const reachable = (container: string): number => Math.max(0, quantityValue(extraOf(pod, container).limits?.memory) - own(container))
  const running = [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? []).filter(isSidecar)]
  const total = (bytes: typeof own): number => running.reduce((sum, container) => sum + bytes(container.name), 0)
  const shared = Math.max(0, own('') - total(own))
  return own(name) + Math.floor(reachable(name) * (shared >= total(reachable) ? 1 : shared / total(reachable)))
}
