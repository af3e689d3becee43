/** Scores a node by the share of its storage that a pod's claims would use (KEP-4049). */
import { curveOf, type ShapePoint } from '../node-resources/scoring.js'

/** The bytes that a pod requests of one storage class, and the bytes that a node offers. */
export interface StorageUse {
  requested: number
  capacity: number
}

/** The default shape, which prefers the node where the most space remains. */
export const mostFreeSpace: readonly ShapePoint[] = [
  { utilization: 0, score: 10 },
  { utilization: 100, score: 0 },
]

/** Returns a function that averages the scores of the storage classes. */
export function capacityScorer(shape: readonly ShapePoint[]): (uses: readonly StorageUse[]) => number {
  const curve = curveOf(shape)
  const scoreOf = ({ requested, capacity }: StorageUse) => curve(requested >= capacity ? 100 : Math.floor((requested * 100) / capacity))
  return (uses) => (uses.length === 0 ? 0 : Math.round(uses.reduce((sum, use) => sum + scoreOf(use), 0) / uses.length))
}
