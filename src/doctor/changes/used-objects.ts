import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { Subject } from '../subject.js'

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
