/** Builds the parts of a pod's spec that select nodes. */
import type { NodeSelectorTerm, PodAffinityTerm, PodSpec } from '../../../src/api/types/core-v1.js'

export type Placement = Partial<PodSpec>

export const podsOf = (app: string, topologyKey: string): PodAffinityTerm => ({ topologyKey, labelSelector: { matchLabels: { app } } })

export const nodesWith = (key: string, ...values: string[]): NodeSelectorTerm => ({ matchExpressions: [{ key, operator: 'In', values }] })

export function preferring(label: string, value: string): Placement {
  const terms = [{ weight: 100, preference: nodesWith(label, value) }]
  return { affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: terms } } }
}

export function apart(app: string, topologyKey: string): Placement {
  return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [podsOf(app, topologyKey)] } } }
}
