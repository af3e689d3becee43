/** Defaults for pod-level resources (KEP-2837). They are applied after admission, so that they count the containers that webhooks add. */
import { allContainers } from '../pods/containers.js'
import { amountOf, formatAmount } from '../resource-usage/amount.js'
import { containersUsage, hasUnlimitedContainer } from '../resource-usage/pod.js'
import type { PodSpec } from '../types/core-v1.js'

type Amounts = Record<string, string>

const isCompute = (name: string) => name === 'cpu' || name === 'memory'
const isHugePages = (name: string) => name.startsWith('hugepages-')
const isSupported = (name: string) => isCompute(name) || isHugePages(name)

function only(amounts: Amounts, isWanted: (name: string) => boolean): Amounts {
  return Object.fromEntries(Object.entries(amounts).filter(([name]) => isWanted(name)))
}

function totalOfContainers(spec: PodSpec, side: 'limits' | 'requests'): Amounts {
  return Object.fromEntries([...containersUsage(spec, side)].map(([name, amount]) => [name, formatAmount(amount)]))
}

/**
 * Completes the resources of a pod that sets at least one. A missing request is the containers' total request, or else the pod's limit. A
 * missing limit is the containers' total limit if every container has one.
 */
export function defaultPodResources(spec: PodSpec): void {
  const { resources } = spec
  if (!resources || !Object.keys({ ...resources.requests, ...resources.limits }).some(isSupported)) return
  const totalLimits = totalOfContainers(spec, 'limits')
  const limits = { ...only(totalLimits, (name) => isHugePages(name) && resources.requests?.[name] === undefined), ...resources.limits }
  const requests = { ...only(limits, isSupported), ...only(totalOfContainers(spec, 'requests'), isCompute), ...resources.requests }
  for (const [name, request] of Object.entries(only(requests, isSupported))) {
    const total = totalLimits[name]
    if (total === undefined || allContainers(spec).some((container) => container.resources?.limits?.[name] === undefined)) continue
    if (isCompute(name) && hasUnlimitedContainer(spec, name)) continue
    limits[name] ??= amountOf(request).nanos > amountOf(total).nanos ? request : total
  }
  if (Object.keys(requests).length > 0) resources.requests = requests
  if (Object.keys(limits).length > 0) resources.limits = limits
}
