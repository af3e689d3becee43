/** Compares the requests of a pod with the resources of nodes. As in the scheduler, CPU is in millicores. */
import type { Node } from '../../../api/types/core-v1.js'
import { PodInfo } from '../../../scheduler/cache/pod-info.js'
import { amountOf, type PodRequests } from '../../../scheduler/cache/requests.js'

/** Returns the amount of a resource that a node offers. */
export type Supply = (node: Node, resource: string) => number

export const allocatable: Supply = ({ status }, resource) => amountOf(resource, status?.allocatable?.[resource] ?? '0')

const basicRequests = new Map<string, (requests: PodRequests) => number>([
  ['cpu', ({ milliCpu }) => milliCpu],
  ['memory', ({ memory }) => memory],
  ['ephemeral-storage', ({ ephemeralStorage }) => ephemeralStorage],
  ['pods', () => 1],
])

export const requestOf = ({ requests }: PodInfo, resource: string): number =>
  basicRequests.get(resource)?.(requests) ?? requests.scalars?.get(resource) ?? 0

export const resourcesOf = ({ requests }: PodInfo): readonly string[] => [...basicRequests.keys(), ...(requests.scalars?.keys() ?? [])]

export const hostPortsOf = ({ hostPorts }: PodInfo): readonly string[] => hostPorts.map(({ port, protocol }) => `${port}/${protocol}`)

/** Returns the resources of which the node offers less than the request. */
export function lacking(pod: PodInfo, node: Node, supply: Supply): readonly string[] {
  return resourcesOf(pod).filter((name) => requestOf(pod, name) > 0 && supply(node, name) < requestOf(pod, name))
}

/** Describes the requests that no node can satisfy, as in "it requests 64 cpu, but the largest node has only 8". */
export function shortageText(pod: PodInfo, nodes: readonly Node[], supply: Supply, most: string): string {
  const short = nodes.map((node) => lacking(pod, node, supply))
  const everywhere = resourcesOf(pod).filter((name) => short.every((names) => names.includes(name)))
  if (everywhere.includes('pods')) return 'every node has reached its pod limit'
  const names = everywhere.length > 0 ? everywhere : [...new Set(short.flat())]
  const request = `it requests ${names.map((name) => `${amountText(name, requestOf(pod, name))} ${name}`).join(' and ')}`
  if (everywhere.length === 0) return `${request}, but no single node has enough of each`
  const largest = names.map((name) => amountText(name, Math.max(0, ...nodes.map((node) => supply(node, name)))))
  return `${request}, but ${most} ${largest.join(' and ')}`
}

const units = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi'] as const
const isInBytes = (resource: string) => resource === 'memory' || resource === 'ephemeral-storage' || resource.startsWith('hugepages-')

/** Formats an amount for display, such as "1.5" or "7.7Gi". */
function amountText(resource: string, amount: number): string {
  let value = resource === 'cpu' ? amount / 1000 : amount
  let unit = 0
  while (isInBytes(resource) && value >= 1024 && unit < units.length - 1) {
    value /= 1024
    unit++
  }
  // Round down, so that an insufficient amount never looks sufficient.
  return `${Math.floor(value * 100) / 100}${units[unit]}`
}
