/** The certificates and kubeconfigs of a kubeadm cluster, as listed in "PKI certificates and requirements" on kubernetes.io. */
import { leaves } from '../../../adm/certs/specs.js'
import type { ComponentName } from '../control-plane/manifests.js'

export const pkiDirectory = '/etc/kubernetes/pki'

/** The CAs, by their paths in the PKI directory without the extension. */
export const caNames = ['ca', 'front-proxy-ca', 'etcd/ca'] as const
export type CaName = (typeof caNames)[number]

/** The purpose of one certificate. */
export interface Role {
  /** The name that `kubeadm certs renew` uses. */
  readonly name: string
  readonly ca: CaName
  readonly usages: readonly ('server' | 'client')[]
  /** The component that needs the certificate. Absent if only administrators use it. */
  readonly component?: ComponentName | 'kubelet'
}

/** A certificate and a key in two files. */
export interface PairRole extends Role {
  /** The path in the PKI directory without the extension. */
  readonly file: string
  /** The component's flags for the certificate and the key. */
  readonly flags?: readonly [certificate: string, key: string]
}

/** The use of each certificate that `init` generates, in the order of the report. */
const pairUses: Readonly<Record<string, Pick<PairRole, 'usages' | 'component' | 'flags'>>> = {
  apiserver: { usages: ['server'], component: 'kube-apiserver', flags: ['tls-cert-file', 'tls-private-key-file'] },
  'apiserver-kubelet-client': {
    usages: ['client'],
    component: 'kube-apiserver',
    flags: ['kubelet-client-certificate', 'kubelet-client-key'],
  },
  'front-proxy-client': { usages: ['client'], component: 'kube-apiserver', flags: ['proxy-client-cert-file', 'proxy-client-key-file'] },
  'apiserver-etcd-client': { usages: ['client'], component: 'kube-apiserver', flags: ['etcd-certfile', 'etcd-keyfile'] },
  'etcd-server': { usages: ['server'], component: 'etcd', flags: ['cert-file', 'key-file'] },
  'etcd-peer': { usages: ['server', 'client'], component: 'etcd', flags: ['peer-cert-file', 'peer-key-file'] },
  'etcd-healthcheck-client': { usages: ['client'] },
}

export const pairRoles: readonly PairRole[] = Object.entries(pairUses).flatMap(([name, use]) => {
  const spec = leaves.find((leaf) => leaf.name === name)
  return spec ? { ...use, name, file: spec.file, ca: spec.authority === 'etcd-ca' ? 'etcd/ca' : spec.authority } : []
})

/** The user and group that a client certificate needs for its permissions. */
export interface Identity {
  readonly user: string
  readonly group?: string
}

/** A kubeconfig in /etc/kubernetes, whose file name is the role's name. */
export interface KubeconfigRole extends Role {
  readonly identity: Identity
}

const client = { ca: 'ca', usages: ['client'] } as const

export function kubeconfigRoles(node: string): readonly KubeconfigRole[] {
  return [
    { ...client, name: 'admin.conf', identity: { user: 'kubernetes-admin', group: 'kubeadm:cluster-admins' } },
    { ...client, name: 'super-admin.conf', identity: { user: 'kubernetes-super-admin', group: 'system:masters' } },
    {
      ...client,
      name: 'controller-manager.conf',
      component: 'kube-controller-manager',
      identity: { user: 'system:kube-controller-manager' },
    },
    { ...client, name: 'scheduler.conf', component: 'kube-scheduler', identity: { user: 'system:kube-scheduler' } },
    { ...client, name: 'kubelet.conf', component: 'kubelet', identity: { user: `system:node:${node}`, group: 'system:nodes' } },
  ]
}

/** The flags with which the components read each CA's certificate. */
export const caFlags: Readonly<Record<CaName, readonly string[]>> = {
  ca: ['client-ca-file', 'root-ca-file', 'cluster-signing-cert-file'],
  'front-proxy-ca': ['requestheader-client-ca-file'],
  'etcd/ca': ['etcd-cafile', 'trusted-ca-file', 'peer-trusted-ca-file'],
}

/** Returns whether kubeadm writes a certificate or a key at this path. */
export function isKubeadmFile(path: string): boolean {
  const files = [...caNames, ...pairRoles.map(({ file }) => file), 'sa']
  return files.some((file) => path.replace(/\.(crt|key|pub)$/, '') === `${pkiDirectory}/${file}`)
}

export const rotatedPair = '/var/lib/kubelet/pki/kubelet-client-current.pem'
