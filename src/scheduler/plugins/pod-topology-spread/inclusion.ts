import { isTolerated } from '../../../api/selectors/node.js'
import type { Taint } from '../../../api/types/core-v1.js'
import type { PodInfo } from '../../cache/pod-info.js'
import type { NodeTest } from '../../framework/node-classes.js'
import type { Snapshot } from '../../framework/plugin.js'
import type { Constraint } from './constraints.js'

/** Decides which nodes count for a constraint, based on nodeAffinityPolicy and nodeTaintsPolicy (KEP-3094). */
export class Inclusion {
  readonly #pod: PodInfo
  readonly #snapshot: Snapshot
  readonly #byAffinity: NodeTest | undefined
  readonly #byTaints: (boolean | undefined)[] = []

  constructor(pod: PodInfo, snapshot: Snapshot, byAffinity: NodeTest | undefined) {
    this.#pod = pod
    this.#snapshot = snapshot
    this.#byAffinity = byAffinity
  }

  includes({ honorsAffinity, honorsTaints }: Constraint, slot: number): boolean {
    if (honorsAffinity && this.#byAffinity && !this.#byAffinity(slot)) return false
    return !honorsTaints || this.#tolerated(slot)
  }

  #tolerated(slot: number): boolean {
    const { taintSet, taintLists } = this.#snapshot.nodes
    const list = taintSet[slot] as number
    return (this.#byTaints[list] ??= (taintLists[list] ?? []).every((taint) => this.#isTolerated(taint)))
  }

  #isTolerated(taint: Taint): boolean {
    return taint.effect === 'PreferNoSchedule' || isTolerated(this.#pod.pod.spec?.tolerations, taint)
  }
}
