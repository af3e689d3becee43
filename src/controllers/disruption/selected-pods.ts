import { keyOf } from '../../api/object.js'
import type { Selector } from '../../api/selectors/label.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import type { Lister } from '../../client/informer.js'

interface Candidates {
  /** Identifies the spec of the budget for which the pods were collected. */
  readonly version: string
  readonly podKeys: Set<string>
}

/** Remembers the pods of each budget, so that a change of one pod does not cause a pass over its whole namespace. */
export class SelectedPods {
  readonly #byBudget = new Map<string, Candidates>()

  /** Must be called for every event of a pod that the budget selects. */
  note(budgetKey: string, pod: Pod): void {
    this.#byBudget.get(budgetKey)?.podKeys.add(keyOf(pod))
  }

  forget(budgetKey: string): void {
    this.#byBudget.delete(budgetKey)
  }

  of(budget: PodDisruptionBudget, selector: Selector, pods: Lister<Pod>): Pod[] {
    const { namespace, uid, generation } = budget.metadata
    const version = `${uid}/${generation}/${selector.text}`
    let candidates = this.#byBudget.get(keyOf(budget))
    if (candidates?.version !== version) {
      candidates = { version, podKeys: new Set(pods.list(namespace).map(keyOf)) }
      this.#byBudget.set(keyOf(budget), candidates)
    }
    const selected: Pod[] = []
    for (const key of candidates.podKeys) {
      const pod = pods.get(key)
      if (pod && selector.matches(pod.metadata.labels)) selected.push(pod)
      else candidates.podKeys.delete(key)
    }
    return selected
  }
}
