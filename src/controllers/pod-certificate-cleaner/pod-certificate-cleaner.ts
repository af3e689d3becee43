/** Deletes each PodCertificateRequest 15 minutes after its creation. By then, its kubelet has stored the certificate or requests another. */
import { keyOf } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import { resources } from '../../client/resources.js'
import type { Controller, Outcome } from '../controller.js'

const lifetimeMs = 15 * 60_000

export function podCertificateCleanerController(): Controller {
  return {
    name: 'podcertificaterequest-cleaner-controller',
    watches: [{ resource: resources.podCertificateRequests, toKeys: (object) => [keyOf(object)], changed: () => false }],
    async reconcile(key, view): Promise<Outcome | void> {
      const request = view.lister(resources.podCertificateRequests).get(key)
      if (!request) return undefined
      const { namespace = '', name = '', uid, creationTimestamp = '' } = request.metadata
      const remainingMs = Date.parse(creationTimestamp) + lifetimeMs - view.clock.now()
      if (remainingMs > 0) return { requeueAfterMs: remainingMs }
      await ignoreNotFound(view.client.resource(resources.podCertificateRequests).delete(namespace, name, { preconditions: { uid } }))
    },
  }
}
