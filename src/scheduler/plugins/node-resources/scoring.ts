/** Implements the LeastAllocated, MostAllocated and RequestedToCapacityRatio scoring strategies, with upstream's integer arithmetic. */
import type { Node } from '../../../api/types/core-v1.js'
import type { NodeTable } from '../../cache/node-table.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { scoreMax } from '../../framework/plugin.js'
import type { Devices } from '../dynamic-resources/devices.js'

export interface ResourceWeight {
  readonly name: string
  readonly weight?: number
}

export interface ShapePoint {
  /** The utilization in percent. */
  readonly utilization?: number
  /** From 0 to 10. */
  readonly score?: number
}

export interface ScoringStrategy {
  readonly type?: 'LeastAllocated' | 'MostAllocated' | 'RequestedToCapacityRatio'
  readonly resources?: readonly ResourceWeight[]
  readonly requestedToCapacityRatio?: { readonly shape?: readonly ShapePoint[] }
}

const defaultResources: readonly ResourceWeight[] = [
  { name: 'cpu', weight: 1 },
  { name: 'memory', weight: 1 },
]

/** Returns the resources to score. As upstream, an empty list means CPU and memory, and a weight of 0 means 1. */
export function withDefaults(resources: readonly ResourceWeight[] = []): Required<ResourceWeight>[] {
  return (resources.length > 0 ? resources : defaultResources).map(({ name, weight }) => ({ name, weight: weight || 1 }))
}

export interface StrategyScorer {
  readonly resources: readonly Required<ResourceWeight>[]
  /** Returns one resource's score from 0 to 100, or undefined to exclude it from the average. */
  of(requested: number, allocatable: number): number | undefined
  average(sum: number, weights: number): number
}

export function strategyScorer(strategy: ScoringStrategy = {}): StrategyScorer {
  const resources = withDefaults(strategy.resources)
  const average = (sum: number, weights: number) => Math.floor(sum / weights)
  switch (strategy.type) {
    case 'MostAllocated':
      return { resources, average, of: (requested, allocatable) => Math.floor((Math.min(requested, allocatable) * scoreMax) / allocatable) }
    case 'RequestedToCapacityRatio': {
      const curve = curveOf(strategy.requestedToCapacityRatio?.shape ?? [])
      return {
        resources,
        average: (sum, weights) => Math.round(sum / weights),
        of(requested, allocatable) {
          const score = curve(requested > allocatable ? 100 : Math.floor((requested * 100) / allocatable))
          return score > 0 ? score : undefined
        },
      }
    }
    case 'LeastAllocated':
    case undefined:
      return {
        resources,
        average,
        of: (requested, allocatable) => (requested > allocatable ? 0 : Math.floor(((allocatable - requested) * scoreMax) / allocatable)),
      }
  }
}

/**
 * Returns a function that interpolates linearly between the points and is constant outside them. It multiplies the shape's scores by 10.
 */
export function curveOf(shape: readonly ShapePoint[]): (percent: number) => number {
  const points = shape.map(({ utilization = 0, score = 0 }) => ({ at: utilization, score: score * 10 }))
  return (percent) => {
    let before: (typeof points)[number] | undefined
    for (const point of points) {
      if (percent <= point.at) {
        if (!before) return point.score
        return before.score + Math.trunc(((point.score - before.score) * (percent - before.at)) / (point.at - before.at))
      }
      before = point
    }
    return before?.score ?? 0
  }
}

export interface Scoring {
  readonly pod: PodInfo
  readonly slots: Int32Array
  readonly nodes: NodeTable
  readonly into: Float64Array
  readonly devices: Pick<Devices, 'counter'>
}

interface Input {
  readonly weight: number
  readonly allocatable: Float64Array
  readonly requested: Float64Array
  readonly own: number
}

export function scoreNodes(scoring: Scoring, scorer: StrategyScorer): void {
  const { pod, slots, nodes, into } = scoring
  const inputs = scorer.resources.flatMap(({ name, weight }): Input[] => {
    const { requests } = pod
    if (name === 'cpu') return [{ weight, allocatable: nodes.cpu.allocatable, requested: nodes.nonZeroMilliCpu, own: requests.ownMilliCpu }]
    if (name === 'memory')
      return [{ weight, allocatable: nodes.memory.allocatable, requested: nodes.nonZeroMemory, own: requests.ownMemory }]
    return plainInput(name, weight, scoring)
  })
  for (let i = 0; i < slots.length; i++) {
    const slot = slots[i] as number
    let sum = 0
    let weights = 0
    for (let k = 0; k < inputs.length; k++) {
      const { weight, allocatable, requested, own } = inputs[k] as Input
      const has = allocatable[slot] as number
      if (has === 0) continue
      const score = scorer.of((requested[slot] as number) + own, has)
      if (score === undefined) continue
      sum += score * weight
      weights += weight
    }
    into[i] = weights === 0 ? 0 : scorer.average(sum, weights)
  }
}

/** Returns the scoring input from actual requests, without defaults. It skips an extended resource that the pod does not request. */
export function plainInput(name: string, weight: number, { pod: { requests }, nodes, slots, devices }: Omit<Scoring, 'into'>): Input[] {
  const own = ownRequest(name, requests)
  const isNative = name === 'cpu' || name === 'memory' || name === 'ephemeral-storage'
  if (own === 0 && !isNative) return []
  const column = nodes.column(name)
  const counter = isNative ? undefined : devices.counter(name)
  if (!counter) return column ? [{ weight, allocatable: column.allocatable, requested: column.requested, own }] : []
  // Count DRA devices on nodes that have no allocatable amount (KEP-5004).
  const allocatable = column ? column.allocatable.slice() : new Float64Array(nodes.capacity)
  const requested = column ? column.requested.slice() : new Float64Array(nodes.capacity)
  for (const slot of slots) {
    if (allocatable[slot] !== 0) continue
    const { total, taken } = counter(nodes.nodes[slot] as Node)
    allocatable[slot] = total
    requested[slot] = taken
  }
  return [{ weight, allocatable, requested, own }]
}

function ownRequest(name: string, requests: PodInfo['requests']): number {
  if (name === 'cpu') return requests.milliCpu
  if (name === 'memory') return requests.memory
  if (name === 'ephemeral-storage') return requests.ephemeralStorage
  return requests.scalars?.get(name) ?? 0
}
