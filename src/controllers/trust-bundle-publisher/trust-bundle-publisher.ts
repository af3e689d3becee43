/** Publishes the CA of the API servers as the only ClusterTrustBundle of the signer kubernetes.io/kube-apiserver-serving (KEP-3257). */
import { ignoreNotFound } from '../../api/status.js'
import type { ClusterTrustBundle } from '../../api/types/certificates-v1.js'
import { bundleNamePrefix } from '../../api/validation/certificates/cluster-trust-bundle.js'
import { resources } from '../../client/resources.js'
import type { Controller } from '../controller.js'

const signerName = 'kubernetes.io/kube-apiserver-serving'
const key = 'bundle'

/** `digest` is the SHA-256 hash of `trustBundle` in hexadecimal. It gives the bundle another name when the CA changes. */
export function trustBundlePublisher(trustBundle: string, digest: string): Controller {
  const name = bundleNamePrefix(signerName) + digest.slice(0, 24)
  return {
    name: 'kube-apiserver-serving-clustertrustbundle-publisher-controller',
    watches: [
      { resource: resources.clusterTrustBundles, selection: { fieldSelector: `spec.signerName=${signerName}` }, toKeys: () => [key] },
    ],
    start: (view) => view.enqueue(key),
    async reconcile(_, view) {
      const client = view.client.resource(resources.clusterTrustBundles)
      const bundles = view.lister<ClusterTrustBundle>(resources.clusterTrustBundles).list()
      const current = bundles.find(({ metadata }) => metadata.name === name)
      const spec = { signerName, trustBundle }
      if (!current) await client.create({ metadata: { name }, spec })
      else if (current.spec.trustBundle !== trustBundle) await client.update({ ...current, spec })
      for (const { metadata } of bundles) if (metadata.name !== name) await ignoreNotFound(client.delete('', metadata.name ?? ''))
    },
  }
}
