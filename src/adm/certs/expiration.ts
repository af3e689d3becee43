/** Reports when the certificates of a control plane node expire (kubeadm certs check-expiration). */
import { X509Certificate } from 'node:crypto'
import { currentUser, parseKubeconfig } from '../../client/kubeconfig/config.js'
import type { ClusterConfiguration } from '../config/types.js'
import { kubeconfigPath, type KubeconfigName } from '../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../machine/node-files.js'
import { CertificateDirectory } from './directory.js'
import { caSpecs, isOwn, leaves } from './specs.js'

export interface Expiration {
  /** The name that `certs renew` accepts, such as "apiserver" or "admin.conf". */
  readonly name: string
  /** Undefined if the certificate is missing. */
  readonly expiresAtMs: number | undefined
  /** The name of the signing CA. A CA has none. */
  readonly authority?: string
  /** True if the CA's key is not on this host. */
  readonly externallyManaged: boolean
}

/** The kubeconfigs whose embedded certificate `certs renew` renews. The kubelet rotates its own. */
export const renewedKubeconfigs: readonly KubeconfigName[] = ['admin', 'controller-manager', 'scheduler', 'super-admin']

export function expirations(
  files: NodeFiles,
  cluster: ClusterConfiguration,
  nowMs: number,
): { leaves: Expiration[]; authorities: Expiration[] } {
  const directory = new CertificateDirectory(files, cluster, nowMs)
  const ofConfigs = renewedKubeconfigs.map(
    (name): Expiration => ({
      name: `${name}.conf`,
      expiresAtMs: endOf(embeddedCertificate(files.read(kubeconfigPath(name)), kubeconfigPath(name))),
      authority: 'ca',
      externallyManaged: directory.isExternal('ca'),
    }),
  )
  const ofFiles = leaves
    .filter(({ authority }) => isOwn(authority, cluster))
    .map(
      ({ name, file, authority }): Expiration => ({
        name,
        authority,
        expiresAtMs: endOf(directory.certificateOf(file)),
        externallyManaged: directory.isExternal(authority),
      }),
    )
  return {
    leaves: [...ofConfigs, ...ofFiles].toSorted(byName),
    authorities: caSpecs
      .filter(({ name }) => isOwn(name, cluster))
      .map(({ name, file }) => ({
        name,
        expiresAtMs: endOf(directory.certificateOf(file)),
        externallyManaged: directory.isExternal(name),
      }))
      .toSorted(byName),
  }
}

function byName(a: Expiration, b: Expiration): number {
  return a.name < b.name ? -1 : 1
}

function endOf(certificate: X509Certificate | undefined): number | undefined {
  return certificate && Date.parse(certificate.validTo)
}

/** The client certificate of a kubeconfig's current user. */
export function embeddedCertificate(text: string | undefined, source = 'the kubeconfig'): X509Certificate | undefined {
  const pem = currentUser(parseKubeconfig(text ?? '', source))?.value['client-certificate-data']
  return pem ? new X509Certificate(pem) : undefined
}
