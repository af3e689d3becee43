import { podReferences } from '../../api/pods/references.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { Subject } from './subject.js'

/** Returns the ConfigMaps, Secrets and ServiceAccount that a pod refers to, including optional ones. */
export function objectsUsedBy(pod: Pod): readonly Subject[] {
  const { namespace = '' } = pod.metadata
  const { configMaps, secrets, serviceAccount } = podReferences(pod)
  const names = { ConfigMap: configMaps, Secret: secrets, ServiceAccount: serviceAccount ? [serviceAccount] : [] }
  return Object.entries(names).flatMap(([kind, list]) => Array.from(list, (name) => ({ kind, namespace, name })))
}

export const uses = (pod: Pod, { kind, namespace, name }: Subject): boolean =>
  pod.metadata.namespace === namespace && objectsUsedBy(pod).some((used) => used.kind === kind && used.name === name)

/** Returns whether pods read the object when they start, which can be long after a change. */
export const isReadAtStart = ({ kind }: Subject): boolean => kind === 'ConfigMap' || kind === 'Secret' || kind === 'ServiceAccount'

/** Returns when the last of a pod's running containers started. */
export function startedMs({ status }: Pod): number {
  return Math.max(...(status?.containerStatuses ?? []).map(({ state }) => Date.parse(state?.running?.startedAt ?? '') || 0))
}
