import { isReady } from '../../api/conditions.js'
import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { Pod } from '../../api/types/core-v1.js'
import { type Subject, subjectText } from '../subject.js'

/** Returns the ConfigMaps, Secrets and ServiceAccount that a pod refers to, including optional ones. */
export function objectsUsedBy({ metadata: { namespace = '' }, spec }: Pod): readonly Subject[] {
  const containers = initAndRegularContainers(spec)
  const variables = containers.flatMap(({ env = [] }) => env.map(({ valueFrom }) => valueFrom))
  const imports = containers.flatMap(({ envFrom = [] }) => envFrom)
  const volumes = spec?.volumes ?? []
  const projections = volumes.flatMap(({ projected }) => projected?.sources ?? [])
  const names = {
    ConfigMap: [
      ...variables.map((each) => each?.configMapKeyRef?.name),
      ...imports.map(({ configMapRef }) => configMapRef?.name),
      ...[...volumes, ...projections].map(({ configMap }) => configMap?.name),
    ],
    Secret: [
      ...variables.map((each) => each?.secretKeyRef?.name),
      ...imports.map(({ secretRef }) => secretRef?.name),
      ...volumes.map(({ secret }) => secret?.secretName),
      ...projections.map(({ secret }) => secret?.name),
      ...(spec?.imagePullSecrets ?? []).map(({ name }) => name),
    ],
    ServiceAccount: [spec?.serviceAccountName],
  }
  return Object.entries(names).flatMap(([kind, list]) => list.flatMap((name) => (name ? [{ kind, namespace, name }] : [])))
}

/** Returns when the last of a pod's running containers started. */
export function startedMs({ status }: Pod): number {
  return Math.max(...(status?.containerStatuses ?? []).map(({ state }) => Date.parse(state?.running?.startedAt ?? '') || 0))
}

/** Returns whether the pods that use an object all run with variables from before a time. Mounted files are updated, unlike variables. */
export function isUnreadSince(subject: Subject, sinceMs: number, pods: readonly Pod[]): boolean {
  const uses = (pod: Pod): boolean => objectsUsedBy(pod).map(subjectText).includes(subjectText(subject))
  const mounts = ({ metadata, spec }: Pod): boolean => uses({ metadata, spec: { containers: [], volumes: spec?.volumes ?? [] } })
  const users = pods.filter((pod) => pod.metadata.namespace === subject.namespace && uses(pod))
  return users.length > 0 && users.every((pod) => isReady(pod) && startedMs(pod) < sinceMs && !mounts(pod))
}
