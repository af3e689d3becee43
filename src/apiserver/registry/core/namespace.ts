import { cloneJson } from '../../../api/clone-json.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import type { Strategy } from '../strategy.js'

const nameLabel = 'kubernetes.io/metadata.name'

/** spec.finalizers blocks a Namespace's deletion until its contents are deleted. Only /finalize can change that field. */
export const namespaceStrategy: Strategy<Namespace> = {
  resource: { group: '', resource: 'namespaces' },
  generation: 'none',
  prepareForCreate(namespace) {
    namespace.status = { phase: 'Active' }
    const finalizers = namespace.spec?.finalizers ?? []
    namespace.spec = { ...namespace.spec, finalizers: finalizers.includes('kubernetes') ? finalizers : [...finalizers, 'kubernetes'] }
    labelWithName(namespace)
  },
  prepareForUpdate(namespace, old) {
    const { finalizers } = old.spec ?? {}
    namespace.spec = { ...namespace.spec, ...(finalizers ? { finalizers: [...finalizers] } : {}) }
    if (!finalizers) delete namespace.spec.finalizers
    namespace.status = cloneJson(old.status ?? {})
    labelWithName(namespace)
  },
  prepareForDeletion(namespace) {
    delete namespace.metadata.deletionGracePeriodSeconds
    namespace.status = { ...namespace.status, phase: 'Terminating' }
  },
  isMarkedFirst: true,
  countsDeletion: false,
  holdsDeletion: (namespace) => (namespace.spec?.finalizers?.length ?? 0) > 0,
  subresources: {
    finalize: {
      prepareForUpdate(namespace, old) {
        namespace.status = cloneJson(old.status ?? {})
        labelWithName(namespace)
      },
    },
  },
  selectableFields: {
    'status.phase': (namespace) => namespace.status?.phase ?? '',
  },
}

/** Forces the name label to match the name, so that selectors can rely on it (KEP-2161). */
function labelWithName(namespace: Namespace): void {
  const { name, generateName } = namespace.metadata
  if (name || generateName) namespace.metadata.labels = { ...namespace.metadata.labels, [nameLabel]: name ?? '' }
}
