/**
 * The Secret kube-system/kubeadm-certs holds the encrypted certificates and keys that control plane nodes share. It is deleted with its
 * token after two hours.
 */
import type { UnknownObject } from '../../api/object.js'
import { QuorateError } from '../../base/errors.js'
import { bootstrappers, group, head, published } from '../../manifests/bootstrap-objects.js'
import { encryptCertificate, decryptCertificate } from '../certs/encryption.js'
import type { ClusterConfiguration } from '../config/types.js'
import type { NodeFiles } from '../machine/node-files.js'
import { caCertHash } from '../tokens/join-command.js'

export const kubeadmCertsName = 'kubeadm-certs'
export const sharedCertificatesTtl = '2h0m0s'

/** Maps each key in the Secret to the path of its file. */
export function sharedFiles({ etcd, certificatesDir }: ClusterConfiguration): Readonly<Record<string, string>> {
  const own = ['ca.crt', 'ca.key', 'front-proxy-ca.crt', 'front-proxy-ca.key', 'sa.key', 'sa.pub']
  const below = (file: string) => `${certificatesDir}/${file}`
  const etcdFiles: Record<string, string> = etcd.external
    ? {
        'external-etcd-ca.crt': etcd.external.caFile,
        'external-etcd.crt': etcd.external.certFile,
        'external-etcd.key': etcd.external.keyFile,
      }
    : { 'etcd-ca.crt': below('etcd/ca.crt'), 'etcd-ca.key': below('etcd/ca.key') }
  return { ...Object.fromEntries(own.map((file) => [file, below(file)])), ...etcdFiles }
}

/** `owner` is the token Secret with which the certificates are garbage collected. Throws if a file is missing. */
export function kubeadmCertsObjects(
  cluster: ClusterConfiguration,
  files: NodeFiles,
  { keyHex, owner }: { keyHex: string; owner: { name: string; uid: string } },
): UnknownObject[] {
  const data = Object.fromEntries(
    Object.entries(sharedFiles(cluster))
      .filter(([, path]) => path !== '')
      .map(([name, path]) => {
        const text = files.read(path)
        if (text === undefined)
          throw new QuorateError('CertificateMissing', `cannot upload the certificates: ${path} does not exist`, {
            remedy:
              'If the cluster has external etcd, pass its configuration with --config. If you use an external CA, copy the certificates to each control plane node yourself.',
          })
        return [name, encryptCertificate(text, keyHex).toString('base64')]
      }),
  )
  const ownerReferences = [
    { apiVersion: 'v1', kind: 'Secret', name: owner.name, uid: owner.uid, controller: true, blockOwnerDeletion: true },
  ]
  const secret = head('v1', 'Secret', kubeadmCertsName, 'kube-system')
  return published('kubeadm:kubeadm-certs', {
    object: { ...secret, metadata: { ...secret.metadata, ownerReferences }, data },
    to: [group(bootstrappers)],
  })
}

/** Decrypts and writes the shared files. If the key is wrong, it throws QuorateError CertificateKeyWrong before writing any. */
export function writeShared(
  data: Readonly<Record<string, string>>,
  { cluster, files, keyHex }: { cluster: ClusterConfiguration; files: NodeFiles; keyHex: string },
): void {
  const opened = Object.entries(sharedFiles(cluster)).flatMap(([name, path]) => {
    const encrypted = data[name]
    return encrypted === undefined ? [] : [{ path, text: decryptCertificate(Buffer.from(encrypted, 'base64'), keyHex) }]
  })
  for (const { path, text } of opened) files.write(path, text, path.endsWith('.crt') ? 0o644 : 0o600)
}

/**
 * Checks that a joining control plane node has the shared files, and that its CA is the cluster's (`caPem`). Otherwise, it would generate
 * CAs that the other nodes do not trust. CA keys may be missing, to allow for an external CA.
 */
export function assertShared({ cluster, files, caPem }: { cluster: ClusterConfiguration; files: NodeFiles; caPem: string }): void {
  const shared = sharedFiles(cluster)
  const needed = Object.entries(shared).filter(([name, path]) => path !== '' && !name.endsWith('ca.key'))
  const missing = needed.map(([, path]) => path).filter((path) => !files.exists(path))
  const own = files.read(shared['ca.crt'] ?? '') ?? ''
  if (missing.length === 0 && caCertHash(own) === caCertHash(caPem)) return
  const what =
    missing.length > 0
      ? `these shared certificates and keys are missing: ${missing.join(', ')}`
      : `${shared['ca.crt']} is the CA certificate of a different cluster`
  throw new QuorateError('SharedCertificatesMissing', `this host cannot join the control plane: ${what}`, {
    remedy:
      'Run "quorate init phase upload-certs --upload-certs" on a control plane node, then join with --certificate-key and the printed key. Alternatively, copy the files to this host yourself.',
  })
}
