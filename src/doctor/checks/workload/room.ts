/** Computes the allocatable and free resources of nodes, and describes shortages. */
import {
  type Amount,
  addAmounts,
  amountOf,
  compareAmounts,
  countAmount,
  subtractAmounts,
  zero,
} from '../../../api/resource-usage/amount.js'
import { podUsage } from '../../../api/resource-usage/pod.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'

export type Amounts = ReadonlyMap<string, Amount>

export interface NodeRoom {
  readonly node: Node
  readonly allocatable: Amounts
  readonly free: Amounts
  /** The pod that holds each host port. */
  readonly hostPorts: ReadonlyMap<string, Pod>
}

/** Terminated pods do not use resources. */
export function roomOf(nodes: readonly Node[], pods: readonly Pod[]): readonly NodeRoom[] {
  const held = new Map<string, Map<string, Amount>>()
  const ports = new Map<string, Map<string, Pod>>()
  for (const pod of pods) {
    const node = pod.spec?.nodeName
    if (!node || pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed') continue
    const sum = held.get(node) ?? new Map<string, Amount>()
    held.set(node, sum)
    for (const [name, amount] of requestsOf(pod)) sum.set(name, addAmounts(sum.get(name) ?? zero, amount))
    for (const port of hostPortsOf(pod)) ports.set(node, (ports.get(node) ?? new Map<string, Pod>()).set(port, pod))
  }
  return nodes.map((node) => {
    const { name = '' } = node.metadata
    const allocatable = new Map(Object.entries(node.status?.allocatable ?? {}).map(([resource, text]) => [resource, amountOf(text)]))
    const free = [...allocatable].map(
      ([resource, amount]) => [resource, subtractAmounts(amount, held.get(name)?.get(resource) ?? zero)] as const,
    )
    return { node, allocatable, free: new Map(free), hostPorts: ports.get(name) ?? new Map() }
  })
}

/** Returns the pod's requests, including one unit of the "pods" resource. */
export function requestsOf(pod: Pod): Amounts {
  return new Map([...podUsage(pod, 'requests')].filter(([, { nanos }]) => nanos > 0n)).set('pods', countAmount(1))
}

export function hostPortsOf({ spec }: Pod): readonly string[] {
  const ports = (spec?.containers ?? []).flatMap((container) => container.ports ?? [])
  return ports.flatMap(({ hostPort, protocol = 'TCP' }) => (hostPort ? [`${hostPort}/${protocol}`] : []))
}

export function fits(asked: Amounts, has: Amounts): boolean {
  return shortOf(asked, has).length === 0
}

/** Describes the requests that no node can satisfy, as in "it requests 64 cpu, but the largest node has only 8". */
export function shortageText(asked: Amounts, nodes: readonly Amounts[], most: string): string {
  const short = nodes.map((has) => shortOf(asked, has))
  const everywhere = [...asked.keys()].filter((name) => short.every((names) => names.includes(name)))
  if (everywhere.includes('pods')) return 'every node has reached its pod limit'
  const names = everywhere.length > 0 ? everywhere : [...new Set(short.flat())]
  const asks = `it requests ${names.map((name) => `${amountText(name, asked.get(name) ?? zero)} ${name}`).join(' and ')}`
  if (everywhere.length === 0) return `${asks}, but no single node has enough of each`
  const largest = names.map((name) => {
    const amounts = nodes.map((has) => has.get(name) ?? zero)
    return amountText(
      name,
      amounts.reduce((a, b) => (compareAmounts(a, b) < 0 ? b : a)),
    )
  })
  return `${asks}, but ${most} ${largest.join(' and ')}`
}

function shortOf(asked: Amounts, has: Amounts): readonly string[] {
  return [...asked].flatMap(([name, amount]) => (compareAmounts(has.get(name) ?? zero, amount) < 0 ? [name] : []))
}

const units = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi'] as const
const isInBytes = (resource: string) => resource === 'memory' || resource === 'ephemeral-storage' || resource.startsWith('hugepages-')

/** Formats an amount for display, such as "1.5" or "7.7Gi". */
function amountText(resource: string, { nanos }: Amount): string {
  let value = Math.max(0, Number(nanos) / 1e9)
  let unit = 0
  while (isInBytes(resource) && value >= 1024 && unit < units.length - 1) {
    value /= 1024
    unit++
  }
  // Rounding up could make an insufficient amount look sufficient.
  return `${Math.floor(value * 100) / 100}${units[unit]}`
}
