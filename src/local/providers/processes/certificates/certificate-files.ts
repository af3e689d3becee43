/** The files in which a cluster keeps the certificates that `quorate up` issued. */
import { X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import { readTextFileIfPresent } from '../../../../base/node/text-file.js'
import { pemCertificates } from '../../../../base/pem.js'
import { readCertificateNames } from '../../../../pki/certificate-names.js'
import { fieldValues, replaceField } from '../../../api/kubeconfig-fields.js'
import { fleetFiles } from '../fleet-nodes.js'
import type { ProcessCluster } from '../process-cluster.js'
import { fleetProcess } from '../process-specs.js'

export interface CertificateFile {
  readonly path: string
  /** The process that reads the file when it starts. Absent for an administrator's kubeconfig. */
  readonly process?: string
  /** Set for a kubeconfig: the common name of its client certificate. Users may have added other credentials to the file. */
  readonly user?: string
}

export interface StoredCertificate {
  readonly certificate: X509Certificate
  /** Returns the file's text with another PEM certificate in the place of this one. */
  replacedBy(pem: string): string
}

export const adminUser = 'kubernetes-admin'

const etcdMemberPairs = ['etcd/server', 'etcd/peer']
const controlPlanePairs = ['apiserver', 'apiserver-kubelet-client', 'front-proxy-client', 'apiserver-etcd-client', ...etcdMemberPairs]

/** Returns every file that can hold one of the cluster's certificates. Which of them exist depends on the store. */
export function certificateFiles({ state, paths }: Pick<ProcessCluster, 'state' | 'paths'>): CertificateFile[] {
  const onNode = (node: string, file: string): string => join(paths.node(node), 'etc/kubernetes', file)
  const pairs = (node: string, names: readonly string[]): CertificateFile[] =>
    names.map((name) => ({ path: onNode(node, `pki/${name}.crt`), process: node }))
  const kubelet = (node: string): CertificateFile => ({ path: onNode(node, 'kubelet.conf'), process: node, user: `system:node:${node}` })
  const fleet = fleetFiles(paths)
  return [
    { path: paths.kubeconfig, user: adminUser },
    { path: fleet.kubeconfig, process: fleetProcess, user: 'quorate:fleet' },
    { path: fleet.cert, process: fleetProcess },
    ...state.controlPlanes.flatMap(({ name }) => [
      ...pairs(name, controlPlanePairs),
      kubelet(name),
      { path: onNode(name, 'controller-manager.conf'), process: name, user: 'system:kube-controller-manager' },
      { path: onNode(name, 'scheduler.conf'), process: name, user: 'system:kube-scheduler' },
      { path: onNode(name, 'admin.conf'), user: adminUser },
      { path: onNode(name, 'super-admin.conf'), user: 'kubernetes-super-admin' },
      { path: onNode(name, 'pki/etcd/healthcheck-client.crt') },
    ]),
    ...state.etcdMembers.flatMap(({ name }) => pairs(name, etcdMemberPairs)),
    ...(state.realNode ? [kubelet(state.realNode.name)] : []),
  ]
}

/** Returns the first certificate of a PEM file, or the client certificates of `user` in a kubeconfig. Skips what does not parse. */
export function certificatesIn(text: string, user: string | undefined): StoredCertificate[] {
  if (user === undefined) {
    const [block = ''] = pemCertificates(text)
    const certificate = parseCertificate(block)
    return certificate ? [{ certificate, replacedBy: (pem) => text.replace(block, pem.trimEnd()) }] : []
  }
  const field = 'client-certificate-data'
  return fieldValues(text, field).flatMap((data): StoredCertificate[] => {
    const certificate = parseCertificate(Buffer.from(data, 'base64'))
    if (!certificate || readCertificateNames(certificate).commonName !== user) return []
    return [
      { certificate, replacedBy: (pem) => replaceField(text, field, (old) => (old === data ? Buffer.from(pem).toString('base64') : old)) },
    ]
  })
}

/** Returns undefined if the input is not a certificate. */
export function parseCertificate(pem: string | Buffer): X509Certificate | undefined {
  try {
    return new X509Certificate(pem)
  } catch {
    return undefined
  }
}

/** Returns '' for an unreadable file. The component that needs the file reports it. */
export function readOrEmpty(path: string): string {
  try {
    return readTextFileIfPresent(path) ?? ''
  } catch {
    return ''
  }
}
