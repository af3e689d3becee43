/** Selects pods by label, in one namespace or in the namespaces that match a selector. Equal selections have equal keys. */
import type { Labels, Selector } from '../../api/selectors/label.js'
import { everything } from '../../api/selectors/label.js'
import type { PolicyPod } from './pod.js'

export interface Selection {
  readonly key: string
  /** Limits the selection to one namespace. Without it, `namespaces` applies. */
  readonly namespace?: string
  readonly namespaces: Selector
  readonly pods: Selector
  /** Limits the selection to this node. It is set for the pods that a policy isolates, but not for peers. */
  readonly local: boolean
}

export interface SelectionOptions {
  readonly namespace?: string
  readonly namespaces?: Selector
  readonly pods?: Selector
  readonly local?: boolean
}

export function selection({ namespace, namespaces = everything, pods = everything, local = false }: SelectionOptions): Selection {
  // The key is unambiguous, because selectors and namespace names cannot contain "|".
  const where = namespace === undefined ? `namespaces(${namespaces.text})` : `namespace ${namespace}`
  const key = `${local ? 'local' : 'all'}|${where}|${pods.text}`
  return { key, namespaces, pods, local, ...(namespace === undefined ? {} : { namespace }) }
}

export const allPods = selection({})

/** `labelsOf` returns the labels of a namespace, or undefined if it does not exist yet. */
export function selects(choice: Selection, pod: PolicyPod, labelsOf: (namespace: string) => Labels | undefined): boolean {
  if (choice.local && !pod.local) return false
  if (choice.namespace !== undefined) return choice.namespace === pod.namespace && choice.pods.matches(pod.labels)
  if (!choice.pods.matches(pod.labels)) return false
  if (choice.namespaces.empty) return true
  const labels = labelsOf(pod.namespace)
  return labels !== undefined && choice.namespaces.matches(labels)
}
