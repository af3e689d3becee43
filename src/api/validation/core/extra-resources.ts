/** Validates the CPU, memory and other node allocatable resources that a pod gets through its devices (KEP-5517). */
import { repeatedIndexes } from '../../lists.js'
import { initAndRegularContainers } from '../../pods/containers.js'
import { type Amount, amountOf, formatAmount } from '../../resource-usage/amount.js'
import { addAll, amountsOf, containersUsage, extraUsage } from '../../resource-usage/pod.js'
import type { Container, ExtraNodeAllocatableResource, Pod } from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { isHugePages, nonNegativeAmount } from '../resources.js'

const path = 'status.extraNodeAllocatableResources'
const allocatableResources = new Set(['cpu', 'memory', 'ephemeral-storage'])

/** Validates `status.extraNodeAllocatableResources`. The entry without a container name has the totals of the pod. */
export function validateExtraResources(errors: FieldErrors, { spec, status }: Pod): void {
  const entries = status?.extraNodeAllocatableResources
  if (!entries?.length) return
  const names = entries.map(({ containerName = '' }) => containerName)
  const containers = new Set(initAndRegularContainers(spec).map(({ name }) => name))
  for (const i of repeatedIndexes(names)) errors.duplicate(`${path}[${i}]`, entries[i])
  for (const [i, entry] of entries.entries()) {
    validateEntry(errors, `${path}[${i}]`, entry)
    if (entry.containerName && !containers.has(entry.containerName))
      errors.invalid(
        `${path}[${i}].containerName`,
        entry.containerName,
        'must be empty or match the name of an entry in `spec.initContainers` or `spec.containers`',
      )
  }

  const totalIndex = names.lastIndexOf('')
  const total = entries[totalIndex]
  if (!total) return errors.required(path, 'must have an entry with an empty containerName')
  // An init container that is no sidecar has finished before the others start, so the totals need not include it.
  const finishing = new Set(spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy !== 'Always').map(({ name }) => name))
  const requested = new Map<string, Amount>()
  for (const [i, { containerName, requests, limits }] of entries.entries()) {
    if (!containerName || finishing.has(containerName)) continue
    if (containers.has(containerName)) addAll(requested, amountsOf(requests))
    for (const [name, limit] of Object.entries(limits ?? {})) {
      const podLimit = total.limits?.[name]
      if (podLimit !== undefined && amountOf(limit).nanos > amountOf(podLimit).nanos)
        errors.invalid(
          `${path}[${i}].limits[${name}]`,
          limit,
          `must be less than or equal to the limit of the entry with an empty containerName (${podLimit})`,
        )
    }
  }
  for (const [name, sum] of requested) {
    const podRequest = total.requests?.[name] ?? '0'
    if (sum.nanos > amountOf(podRequest).nanos)
      errors.invalid(
        `${path}[${totalIndex}].requests[${name}]`,
        podRequest,
        `must be greater than or equal to the aggregate requests of the container entries (${formatAmount(sum)})`,
      )
  }
}

function validateEntry(errors: FieldErrors, at: string, entry: ExtraNodeAllocatableResource): void {
  if (Object.keys(entry.limits ?? {}).length === 0) errors.required(`${at}.limits`)
  for (const side of ['requests', 'limits'] as const)
    for (const [name, value] of Object.entries(entry[side] ?? {})) {
      if (!allocatableResources.has(name) && !isHugePages(name))
        errors.invalid(`${at}.${side}[${name}]`, name, 'must be a node allocatable resource name')
      nonNegativeAmount(errors, `${at}.${side}[${name}]`, value)
    }
  for (const [name, request] of Object.entries(entry.requests ?? {})) {
    const limit = entry.limits?.[name] ?? '0'
    if (amountOf(request).nanos > amountOf(limit).nanos)
      errors.invalid(`${at}.requests[${name}]`, request, `must be less than or equal to ${name} limit of ${limit}`)
  }
}

/** After a resize, the pod-level resources must still cover the containers together with their extra resources. */
export function validateExtraResourcesCovered(errors: FieldErrors, pod: Pod, old: Pod): void {
  const { spec, status } = pod
  if (!spec?.resources || !status?.extraNodeAllocatableResources?.length) return
  const initContainers = uncoveredContainer(old, old.spec?.initContainers) ? [] : spec.initContainers
  const problem =
    uncoveredTotal(pod, 'requests') ??
    uncoveredTotal(pod, 'limits') ??
    uncoveredContainer(pod, initContainers) ??
    uncoveredContainer(pod, spec.containers)
  if (problem) errors.invalid('spec.resources', spec.resources, problem)
}

function uncoveredTotal(pod: Pod, side: 'requests' | 'limits'): string | undefined {
  const total = containersUsage(pod.spec, side)
  addAll(total, extraUsage(pod, side))
  for (const [name, available] of amountsOf(pod.spec?.resources?.[side])) {
    // The sum of the limits may exceed the pod's limit, except for huge pages.
    if ((side === 'limits' && !isHugePages(name)) || (total.get(name)?.nanos ?? 0n) <= available.nanos) continue
    const noun = side === 'requests' ? 'request' : 'limit'
    return `pod level ${noun} for ${name} is insufficient to cover the aggregated container and node-allocatable DRA ${side}`
  }
  return undefined
}

function uncoveredContainer({ spec, status }: Pod, containers: readonly Container[] = []): string | undefined {
  const extraLimits = new Map(status?.extraNodeAllocatableResources?.map(({ containerName, limits }) => [containerName, limits]))
  for (const container of containers)
    for (const [name, limit] of amountsOf(container.resources?.limits)) {
      const podLimit = spec?.resources?.limits?.[name]
      if (podLimit === undefined || isHugePages(name)) continue
      if (limit.nanos + amountOf(extraLimits.get(container.name)?.[name]).nanos > amountOf(podLimit).nanos)
        return `pod level limit for ${name} is insufficient to cover the limit and DRA overhead for container ${container.name}`
    }
  return undefined
}
