/**
 * Generates keys and CSRs for an external CA (kubeadm certs generate-csr). Each certificate gets FILE.key and FILE.csr. Each kubeconfig
 * gets FILE.conf with an embedded key, and FILE.conf.csr. Existing keys and kubeconfigs are not replaced.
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

/** Returns the paths of the CSRs that were written. */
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

/** Returns a kubeconfig to which the administrator must add the CA and the signed certificate. */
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
