import { StatusError, forbidden, notFound } from '../../../api/status.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import { silentLogger } from '../../../base/logger.js'
import { resources } from '../../../client/resources.js'
import type { ServerAccess } from '../../access.js'
import { bootstrapNamespaces } from '../../bootstrap/bootstrap.js'
import { liveObject } from '../../live-objects.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { admissionForbidden } from '../plugin.js'

/** Namespaces that cannot be deleted. As upstream, kube-node-lease is not protected, because it holds only heartbeats. */
const immortal = new Set(['default', 'kube-system', 'kube-public'])

/** Access reviews ask about a namespace that may not exist. */
const unaffected = new Set(['localsubjectaccessreviews.authorization.k8s.io'])

/** Rejects new objects in missing or terminating namespaces, and protects the system namespaces from deletion. */
export function namespaceLifecycle(access: ServerAccess): AdmissionPlugin {
  const find = liveObject<Namespace>(access, resources.namespaces)
  // A client of a new cluster, such as a kubelet that records an event, can be faster than the hook that creates the system namespaces.
  const createIfImmortal = async (name: string): Promise<Namespace | undefined> => {
    if (!immortal.has(name)) return undefined
    await bootstrapNamespaces(access, silentLogger)
    return find('', name)
  }
  return {
    name: 'NamespaceLifecycle',
    handles: (operation) => operation === 'CREATE' || operation === 'UPDATE' || operation === 'DELETE',
    mutate(request) {
      const { operation, resource, name, namespace } = request
      if (resource.group === '' && resource.resource === 'namespaces') {
        if (operation === 'DELETE' && request.subresource === '' && immortal.has(name))
          throw forbidden(resource, name, 'this namespace may not be deleted')
        return undefined
      }
      if (namespace === '' || operation !== 'CREATE') return undefined
      if (unaffected.has(`${resource.resource}.${resource.group}`)) return undefined
      const found = find('', namespace)
      if (!(found instanceof Promise)) return check(found, request)
      return found.then(async (stored) => check(stored ?? (await createIfImmortal(namespace)), request))
    },
  }
}

function check(namespace: Namespace | undefined, request: AdmissionRequest): void {
  if (!namespace) throw notFound({ group: '', resource: 'namespaces' }, request.namespace)
  if (!namespace.metadata.deletionTimestamp && namespace.status?.phase !== 'Terminating') return
  const denial = admissionForbidden(
    request,
    `unable to create new content in namespace ${request.namespace} because it is being terminated`,
  )
  // The cause lets controllers distinguish this error from missing permissions and stop retrying.
  throw new StatusError({
    ...denial.status,
    details: {
      ...denial.status.details,
      causes: [
        {
          reason: 'NamespaceTerminating',
          message: `namespace ${request.namespace} is being terminated`,
          field: 'metadata.namespace',
        },
      ],
    },
  })
}
