/**
 * Finds the objects of a namespace that a failure depends on. An object depends on every name in its content, which covers references,
 * host names in configuration files and the fields of custom resources alike.
 */
import { labelSelectorOf } from '../../api/selectors/label.js'
import type { Deployment } from '../../api/types/apps-v1.js'
import type { Service } from '../../api/types/core-v1.js'
import type { NetworkPolicy } from '../../api/types/networking-v1.js'
import { selectsPod } from '../../dependencies/graph.js'
import type { Entry } from '../objects/lookups.js'
import { contentOf } from './edits.js'

export interface Member extends Entry {
  readonly isCustom?: boolean
}

/** The names that each name or cluster IP leads to. */
export type Dependencies = ReadonlyMap<string, ReadonlySet<string>>

/** Returns the words of a text or of an object's values. A host name such as "db.shop.svc" also counts as "db". */
export function wordsOf(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.split(/[^\w.-]+/).flatMap((word) => [word, word.split('.')[0] ?? ''])
  if (typeof value !== 'object' || value === null) return []
  // Skip labels and images, which neighbors share without depending on each other.
  return Object.entries(value).flatMap(([key, inner]) => (key === 'labels' || key === 'image' ? [] : wordsOf(inner)))
}

export function dependenciesOf(members: readonly Member[]): Dependencies {
  const links = new Map(members.map(({ subject }) => [subject.name, new Set<string>()]))
  const workloads = members.flatMap(({ subject: { name, namespace }, object }) => {
    const labels = (object as Partial<Deployment>).spec?.template?.metadata?.labels
    return labels ? [{ name, pod: { metadata: { namespace, labels } } }] : []
  })
  for (const { subject, object, isCustom } of members) {
    const { kind, name } = subject
    if (kind === 'NetworkPolicy') {
      const selector = labelSelectorOf((object as NetworkPolicy).spec?.podSelector ?? {})
      for (const workload of workloads) if (selector.matches(workload.pod.metadata.labels)) links.get(workload.name)?.add(name)
      continue
    }
    for (const word of new Set(wordsOf(contentOf(object)))) {
      // Keep every word with a dot, because it can be the cluster IP of a Service.
      if (links.has(word) || word.includes('.')) links.get(name)?.add(word)
      // Add the reverse link, because a binding serves its ServiceAccount, and a custom resource can create the object that it names.
      if (isCustom || kind.endsWith('RoleBinding')) links.get(word)?.add(name)
    }
    if (kind !== 'Service') continue
    const service = object as Service
    for (const workload of workloads) if (selectsPod(service, workload.pod)) links.get(name)?.add(workload.name)
    if (service.spec?.clusterIP && service.spec.clusterIP !== 'None') links.set(service.spec.clusterIP, new Set([name]))
  }
  return links
}
