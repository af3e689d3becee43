/**
 * Keys and signing requests for an authority whose key is elsewhere (kubeadm certs generate-csr): FILE.key and FILE.csr for each certificate,
 * and for each kubeconfig one with the key inside and FILE.conf.csr beside it. What is there is kept.
 */
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { createRequest } from '../../pki/certificates.js'
import { kubeconfigSubject, type KubeconfigName, type KubeconfigOwner } from '../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../machine/node-files.js'
import { type CertificateOwner, leaves } from './specs.js'

const requested: readonly KubeconfigName[] = ['admin', 'super-admin', 'kubelet', 'controller-manager', 'scheduler']

export interface RequestPlaces {
  readonly certificatesDir: string
  readonly kubeconfigDir: string
}

/** Returns the requests that were written. */
export async function generateRequests(
  owner: CertificateOwner & KubeconfigOwner,
  { certificatesDir, kubeconfigDir }: RequestPlaces,
  files: NodeFiles,
): Promise<string[]> {
  const { cluster } = owner
  const written: string[] = []
  for (const spec of leaves.filter(
    ({ authority, name }) => cluster.etcd.local || (authority !== 'etcd-ca' && name !== 'apiserver-etcd-client'),
  )) {
    const path = `${certificatesDir}/${spec.file}`
    if (files.exists(`${path}.key`)) continue
    const { request, key } = await createRequest({ ...spec.leaf(owner), keys: cluster.encryptionAlgorithm })
    files.write(`${path}.key`, key)
    files.write(`${path}.csr`, request, 0o644)
    written.push(`${path}.csr`)
  }
  for (const name of requested) {
    const path = `${kubeconfigDir}/${name}.conf`
    if (files.exists(path)) continue
    const { user, groups, server } = kubeconfigSubject(name, owner)
    const { request, key } = await createRequest({ commonName: user, organizations: groups, keys: cluster.encryptionAlgorithm })
    files.write(path, unsignedKubeconfig({ user, server, key, clusterName: cluster.clusterName }))
    files.write(`${path}.csr`, request, 0o644)
    written.push(`${path}.csr`)
  }
  return written
}

/** To be completed with the authority and the certificate that it signs. */
function unsignedKubeconfig({
  user,
  server,
  key,
  clusterName,
}: {
  user: string
  server: string
  key: string
  clusterName: string
}): string {
  const context = `${user}@${clusterName}`
  return writeYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: clusterName, cluster: { server } }],
    users: [{ name: user, user: { 'client-key-data': Buffer.from(key).toString('base64') } }],
    contexts: [{ name: context, context: { cluster: clusterName, user } }],
    'current-context': context,
  })
}
