/**
 * Replaces credentials that are valid, but not in the form that a cluster should have. The cluster also works with them, so nothing is
 * replaced if the CA's key is unusable. Certificates that a user issued stay as they are. The caller holds the cluster's lock.
 */
import type { X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import { writeFileAtomically } from '../../../../base/node/files.js'
import type { Warning } from '../../../../base/warning.js'
import { generateAdminKeys } from '../../../../pki/admin-key.js'
import { type KeyPair, privatePem } from '../../../../pki/certificates.js'
import { kubeletClientUser } from '../../../../pki/cluster-pki.js'
import { keyPairError } from '../../../../pki/key-pair.js'
import { hasShortLifetime, reissue } from '../../../../pki/reissue.js'
import { fieldValues, replaceField } from '../../../api/kubeconfig-fields.js'
import type { LocalContext } from '../../../context.js'
import type { ProcessCluster } from '../process-cluster.js'
import { adminUser, certificateFiles, certificatesIn, parseCertificate, readOrEmpty, type StoredCertificate } from './certificate-files.js'
import { refreshMergedContexts } from '../../../api/merged-contexts.js'

/**
 * Gives the administrator an RSA key, in the merged kubeconfigs too, and returns a warning for each one that cannot be updated. A new
 * cluster also gets its key here, so that its processes start while the key is generated.
 */
export async function giveAdminRsaKey(context: LocalContext, cluster: ProcessCluster): Promise<Warning[]> {
  const ca = readCa(cluster)
  if (!ca) return []
  const outdatedIn = (text: string): StoredCertificate | undefined =>
    certificatesIn(text, adminUser).find(({ certificate }) => certificate.publicKey.asymmetricKeyType === 'ec' && isOwn(certificate, ca))
  const outdated = certificateFiles(cluster).flatMap(({ path, user }) => {
    const text = user === adminUser ? readOrEmpty(path) : ''
    const stored = outdatedIn(text)
    // A user has edited a file that does not embed exactly one key.
    return stored && fieldValues(text, 'client-key-data').length === 1 ? [{ path, stored }] : []
  })
  if (outdated.length > 0) {
    const { publicKey, privateKey } = await generateAdminKeys()
    for (const { path, stored } of outdated) {
      const withCertificate = stored.replacedBy(reissue(stored.certificate, ca, context.clock.now(), { publicKey }))
      const text = replaceField(withCertificate, 'client-key-data', () => btoa(privatePem(privateKey)))
      writeFileAtomically(path, text, { durable: true })
    }
  }
  return (await refreshMergedContexts(context, cluster, (text) => outdatedIn(text) !== undefined)).warnings
}

/**
 * Removes the administrators' group, which earlier releases added, from the kubelet client certificates of stopped nodes. The caller must
 * then create the bootstrap objects, which grant access to the kubelet API.
 */
export function restrictKubeletClients(cluster: ProcessCluster, nowMs: number): void {
  for (const { name } of cluster.state.controlPlanes) {
    const path = join(cluster.paths.node(name), 'etc/kubernetes/pki/apiserver-kubelet-client.crt')
    const [stored] = certificatesIn(readOrEmpty(path), undefined)
    if (stored?.certificate.subject !== `O=kubeadm:cluster-admins\nCN=${kubeletClientUser}` || cluster.processes.running(name)) continue
    const ca = readCa(cluster)
    if (!ca || !isOwn(stored.certificate, ca)) continue
    const restricted = reissue(stored.certificate, ca, nowMs, { subject: { commonName: kubeletClientUser } })
    writeFileAtomically(path, stored.replacedBy(restricted), { durable: true })
  }
}

function readCa({ paths }: ProcessCluster): KeyPair | undefined {
  const cert = readOrEmpty(join(paths.pki, 'ca.crt'))
  const key = readOrEmpty(join(paths.pki, 'ca.key'))
  return keyPairError(cert, key) === undefined ? { cert, key } : undefined
}

function isOwn(certificate: X509Certificate, ca: KeyPair): boolean {
  const issuer = parseCertificate(ca.cert)
  return issuer !== undefined && certificate.verify(issuer.publicKey) && !hasShortLifetime(certificate)
}
