/** When the certificates of a control plane run out (kubeadm certs check-expiration). */
import { X509Certificate } from 'node:crypto'
import { currentUser, parseKubeconfig } from '../../client/kubeconfig/config.js'
import type { ClusterConfiguration } from '../config/types.js'
import { kubeconfigPath, type KubeconfigName } from '../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../machine/node-files.js'
import { CertificateDirectory } from './directory.js'
import { authorities, isOwn, leaves } from './specs.js'

export interface Expiration {
  /** As `certs renew` knows it: "apiserver", "admin.conf". */
  readonly name: string
  /** undefined: it is not there. */
  readonly expiresAtMs: number | undefined
  /** Name of the authority that signed it; of an authority undefined. */
  readonly authority?: string
  /** Its authority's key is not on this machine. */
  readonly externallyManaged: boolean
}

/** Kubeconfigs with a certificate inside that is renewed here; the kubelet renews its own. */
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
    authorities: authorities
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
