/**
 * Computes a pod's requests, with CPU in millicores and other resources in whole units. It follows api/resource-usage for sidecars
 * (KEP-753), pod-level resources (KEP-2837) and overhead, and adds resizes in progress (KEP-1287). It uses plain numbers instead of exact
 * quantities for speed.
 */
import { quantityMilliValue, quantityValue } from '../../api/quantity.js'
import type { Container, ContainerStatus, Pod } from '../../api/types/core-v1.js'

/** Amounts by resource name. */
export type Amounts = Map<string, number>

/** The default requests that scoring uses for a container without any, from upstream's util/pod_resources. */
export const assumedMilliCpu = 100
export const assumedMemory = 200 * 1024 * 1024
const assumed: readonly (readonly [string, number])[] = [
  ['cpu', assumedMilliCpu],
  ['memory', assumedMemory],
]

export interface PodRequests {
  readonly milliCpu: number
  readonly memory: number
  readonly ephemeralStorage: number
  /** Extended resources, hugepages and attachable volumes; undefined when there are none. */
  readonly scalars: ReadonlyMap<string, number> | undefined
  /** The requests with the scoring defaults in place of missing ones. */
  readonly nonZeroMilliCpu: number
  readonly nonZeroMemory: number
  /** The non-zero requests without pod-level resources, which scoring ignores for the incoming pod. */
  readonly ownMilliCpu: number
  readonly ownMemory: number
}

const texts = new Map<string, number>()
const textsMax = 4_096

/** Parses a quantity. Results are cached, because pods use few distinct values. */
export function amountOf(resource: string, text: string): number {
  const key = resource === 'cpu' ? `c${text}` : text
  const known = texts.get(key)
  if (known !== undefined) return known
  const value = resource === 'cpu' ? quantityMilliValue(text) : quantityValue(text)
  if (texts.size >= textsMax) texts.clear()
  texts.set(key, value)
  return value
}

export function podRequests(pod: Pod): PodRequests {
  const total = sum(pod, false)
  const nonZero = lacksRequests(pod) ? sum(pod, true) : total
  const own = pod.spec?.resources?.requests ? sum({ ...pod, spec: { ...pod.spec, resources: {} } }, true) : nonZero
  let scalars: Amounts | undefined
  for (const [name, amount] of total) {
    if (name === 'cpu' || name === 'memory' || name === 'ephemeral-storage' || amount === 0) continue
    scalars ??= new Map()
    scalars.set(name, amount)
  }
  return {
    milliCpu: total.get('cpu') ?? 0,
    memory: total.get('memory') ?? 0,
    ephemeralStorage: total.get('ephemeral-storage') ?? 0,
    scalars,
    nonZeroMilliCpu: nonZero.get('cpu') ?? 0,
    nonZeroMemory: nonZero.get('memory') ?? 0,
    ownMilliCpu: own.get('cpu') ?? 0,
    ownMemory: own.get('memory') ?? 0,
  }
}

function lacksRequests({ spec }: Pod): boolean {
  const lacks = ({ resources }: Container) => resources?.requests?.['cpu'] === undefined || resources.requests['memory'] === undefined
  return (spec?.containers ?? []).some(lacks) || (spec?.initContainers ?? []).some(lacks)
}

function sum(pod: Pod, fill: boolean): Amounts {
  const { spec, status } = pod
  const running: Amounts = new Map()
  for (const container of spec?.containers ?? []) add(running, containerRequests(pod, container, status?.containerStatuses, fill))
  if (spec?.initContainers?.length) withInitContainers(pod, running, fill)
  const whole = spec?.resources?.requests
  if (whole) for (const name in whole) running.set(name, amountOf(name, whole[name] as string))
  const overhead = spec?.overhead
  if (overhead) for (const name in overhead) running.set(name, (running.get(name) ?? 0) + amountOf(name, overhead[name] as string))
  return running
}

/**
 * Adds sidecars to `running`, and raises it to the peak during initialization. Each init container runs alongside the sidecars before it.
 */
function withInitContainers(pod: Pod, running: Amounts, fill: boolean): void {
  const sidecars: Amounts = new Map()
  const starting: Amounts = new Map()
  for (const container of pod.spec?.initContainers ?? []) {
    const own = containerRequests(pod, container, pod.status?.initContainerStatuses, fill)
    if (container.restartPolicy === 'Always') {
      add(running, own)
      add(sidecars, own)
      raise(starting, sidecars)
    } else {
      const moment = new Map(sidecars)
      add(moment, own)
      raise(starting, moment)
    }
  }
  raise(running, starting)
}

function containerRequests(pod: Pod, container: Container, statuses: readonly ContainerStatus[] | undefined, fill: boolean): Amounts {
  const amounts: Amounts = new Map()
  const requests = container.resources?.requests
  if (requests) for (const name in requests) amounts.set(name, amountOf(name, requests[name] as string))
  if (statuses && pod.spec?.nodeName) {
    const status = statuses.find(({ name }) => name === container.name)
    const given = status?.resources?.requests
    const allocated = status?.allocatedResources
    // After an infeasible resize, only the resources in the status count.
    if ((given || allocated) && isInfeasible(pod)) amounts.clear()
    if (given) raiseText(amounts, given)
    if (allocated) raiseText(amounts, allocated)
  }
  if (fill) for (const [name, amount] of assumed) if (!amounts.has(name)) amounts.set(name, amount)
  return amounts
}

function isInfeasible({ status }: Pod): boolean {
  return status?.conditions?.some(({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible') ?? false
}

function add(into: Amounts, from: ReadonlyMap<string, number>): void {
  for (const [name, amount] of from) into.set(name, (into.get(name) ?? 0) + amount)
}

function raise(into: Amounts, to: ReadonlyMap<string, number>): void {
  for (const [name, amount] of to) if (amount > (into.get(name) ?? 0)) into.set(name, amount)
}

function raiseText(into: Amounts, to: Readonly<Record<string, string>>): void {
  for (const name in to) {
    const amount = amountOf(name, to[name] as string)
    if (amount > (into.get(name) ?? 0)) into.set(name, amount)
  }
}
