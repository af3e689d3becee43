/** Finds the pods that a label selector matches, without testing every pod. */
import { groupBy } from '../api/lists.js'
import type { Selector } from '../api/selectors/label.js'
import type { Pod } from '../api/types/core-v1.js'

export class PodIndex {
  /** The pods by NAMESPACE and by NAMESPACE/KEY=VALUE. */
  readonly #pods: ReadonlyMap<string, readonly Pod[]>

  constructor(pods: readonly Pod[]) {
    this.#pods = indexPods(pods)
  }

  /** Tests only the pods with the selector's rarest label. */
  matching(namespace: string | undefined, selector: Selector): Pod[] {
    let candidates = this.#pods.get(namespace ?? '') ?? []
    for (const { key, operator, values } of selector.requirements) {
      if (operator !== 'in' || values.length !== 1) continue
      const labeled = this.#pods.get(`${namespace}/${key}=${values[0]}`) ?? []
      if (labeled.length < candidates.length) candidates = labeled
    }
    return candidates.filter(({ metadata }) => selector.matches(metadata.labels))
  }
}

function indexPods(pods: readonly Pod[]): Map<string, Pod[]> {
  const index = groupBy(pods, ({ metadata }) => metadata.namespace ?? '')
  for (const pod of pods) {
    for (const [key, value] of Object.entries(pod.metadata.labels ?? {})) {
      const label = `${pod.metadata.namespace}/${key}=${value}`
      const labeled = index.get(label)
      if (labeled) labeled.push(pod)
      else index.set(label, [pod])
    }
  }
  return index
}
