import type { Node } from '../../api/types/core-v1.js'
import { amountOf } from '../../api/resource-usage/amount.js'
import { type NodeUsage, type PodShare, unitsOf } from '../pods/node-usage.js'
import type { PendingResize } from './resize.js'

export interface ResizeRequest {
  readonly wanted: PodShare
  readonly allocated: PodShare
  readonly node: Node
  /** The node's usage, including this pod's current allocation. */
  readonly usage: NodeUsage
}

/** Returns why a resize does not fit on the node, or undefined if it does. A decrease always fits. */
export function checkResizeFit({ wanted, allocated, node, usage }: ResizeRequest): Omit<PendingResize, 'generation'> | undefined {
  const had = new Map(allocated.requests)
  const grown = wanted.requests.filter(([name, amount]) => (name === 'cpu' || name === 'memory') && amount > (had.get(name) ?? 0))
  const capacityOf = (name: string) => {
    const text = node.status?.allocatable?.[name]
    return text === undefined ? Number.POSITIVE_INFINITY : unitsOf(name, amountOf(text))
  }
  for (const [name, requested] of grown)
    if (requested > capacityOf(name))
      return {
        reason: 'Infeasible',
        message: `Node didn't have enough capacity: ${name}, requested: ${requested}, capacity: ${capacityOf(name)}`,
      }
  for (const [name, requested] of grown) {
    const used = usage.used(name) - (had.get(name) ?? 0)
    if (used + requested > capacityOf(name))
      return {
        reason: 'Deferred',
        message: `Node didn't have enough resource: ${name}, requested: ${requested}, used: ${used}, capacity: ${capacityOf(name)}`,
      }
  }
  return undefined
}
