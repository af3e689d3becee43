import type { Pod } from '../../api/types/core-v1.js'
import type { PodShare } from './node-usage.js'
import { qosClassOf } from '../../api/pods/qos.js'

/**
 * Chooses the pods to preempt for a critical pod, like pkg/kubelet/preemption. It prefers lower QoS classes, fewer pods and smaller
 * requests.
 */
export interface PreemptionCandidate {
  readonly uid: string
  readonly pod: Pod
  readonly share: PodShare
}

/** The missing amount of each resource. */
export type Shortage = ReadonlyMap<string, number>

/** Returns the victims, or undefined if preempting every candidate would not be enough. */
export function podsToPreempt(occupants: readonly PreemptionCandidate[], shortage: Shortage): readonly PreemptionCandidate[] | undefined {
  if (less(shortage, occupants).size > 0) return undefined
  const of = (qos: string) => occupants.filter(({ pod }) => qosClassOf(pod) === qos)
  const [bestEffort, burstable, guaranteed] = [of('BestEffort'), of('Burstable'), of('Guaranteed')]
  // A higher QoS class covers only the shortage that the lower classes cannot.
  const best = fewest(guaranteed, less(shortage, [...bestEffort, ...burstable]))
  const middle = fewest(burstable, less(shortage, [...bestEffort, ...best]))
  return [...fewest(bestEffort, less(shortage, [...middle, ...best])), ...middle, ...best]
}

function less(shortage: Shortage, gone: readonly PreemptionCandidate[]): Shortage {
  const left = [...shortage].map(([name, amount]) => [name, gone.reduce((sum, { share }) => sum - given(share, name), amount)] as const)
  return new Map(left.filter(([, amount]) => amount > 0))
}

function given({ requests }: PodShare, resource: string): number {
  return resource === 'pods' ? 1 : (requests.find(([name]) => name === resource)?.[1] ?? 0)
}

/** Greedily picks the pod that comes closest to covering the remaining shortage. */
function fewest(occupants: readonly PreemptionCandidate[], shortage: Shortage): PreemptionCandidate[] {
  const chosen: PreemptionCandidate[] = []
  let [left, missing] = [[...occupants], shortage]
  while (missing.size > 0 && left.length > 0) {
    const [nearest] = left.toSorted((a, b) => distance(a, missing) - distance(b, missing) || bySize(a, b)) as [PreemptionCandidate]
    chosen.push(nearest)
    left = left.filter((occupant) => occupant !== nearest)
    missing = less(missing, [nearest])
  }
  return chosen
}

/** Sums the squared fractions that would still be missing, so that units do not matter. */
function distance({ share }: PreemptionCandidate, shortage: Shortage): number {
  return [...shortage].reduce((sum, [name, amount]) => sum + (Math.max(amount - given(share, name), 0) / amount) ** 2, 0)
}

function bySize({ share: a }: PreemptionCandidate, { share: b }: PreemptionCandidate): number {
  return given(a, 'memory') - given(b, 'memory') || given(a, 'cpu') - given(b, 'cpu')
}
