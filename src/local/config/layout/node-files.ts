/**
 * The paths that setting up a lab's node replaces or deletes, in either distribution. The files that Quorate installs only as defaults are
 * not here, because the user's file takes their place (see `unpackFiles`).
 */

/** The node that runs `init`, or the role in which a node joins. */
export type SetupRole = 'init' | 'control-plane' | 'worker'

export interface GeneratedPath {
  readonly path: string
  /** A directory can be a mount, if it is empty. */
  readonly isDirectory?: true
  /** If this file exists too, the setup uses the two as they are. */
  readonly unlessWith?: string
}

const inDirectory = (directory: string, names: readonly string[]): GeneratedPath[] =>
  names.map((name) => ({ path: `${directory}/${name}` }))

const pki = '/etc/kubernetes/pki'
const cas = ['ca', 'front-proxy-ca', 'etcd/ca']
const leaves = [
  'apiserver',
  'apiserver-kubelet-client',
  'apiserver-etcd-client',
  'front-proxy-client',
  'etcd/server',
  'etcd/peer',
  'etcd/healthcheck-client',
]
const staticPods = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'quorate-virtual-ip']

/** Quorate writes these while it prepares a host. */
export const preparedPaths: readonly GeneratedPath[] = [
  ...inDirectory('/etc/default', ['containerd-proxy', 'quorate']),
  { path: '/etc/ssh/lab' },
  { path: '/var/lib/quorate-lab' },
  { path: '/var/quorate-root' },
]

/** The packages of the upstream distribution replace these. */
export const packagedPaths: readonly GeneratedPath[] = [
  { path: '/etc/default/kubelet' },
  ...inDirectory('/usr/lib/systemd/system', ['kubelet.service', 'kubelet.service.d/10-kubeadm.conf']),
]

const onEveryNode: readonly GeneratedPath[] = [
  { path: '/root/kubeadm.yaml' },
  ...inDirectory('/etc/kubernetes', ['kubelet.conf', 'bootstrap-kubelet.conf']),
  ...inDirectory('/var/lib/kubelet', ['config.yaml', 'instance-config.yaml', 'kubeadm-flags.env', 'pki/kubelet-client-current.pem']),
  { path: '/var/lib/kubelet/pods', isDirectory: true },
]

/** Unlike kubeadm, Quorate's `init` and `join` install the kubelet's unit. */
const kubeletUnit = inDirectory('/etc/systemd/system', ['kubelet.service', 'kubelet.service.d/10-kubeadm.conf'])

const onControlPlanes: readonly GeneratedPath[] = [
  { path: '/var/lib/etcd/member' },
  ...inDirectory('/etc/kubernetes', ['admin.conf', 'super-admin.conf', 'controller-manager.conf', 'scheduler.conf']),
  ...staticPods.map((name) => ({ path: `/etc/kubernetes/manifests/${name}.yaml` })),
  ...leaves.map((name) => ({ path: `${pki}/${name}.key`, unlessWith: `${pki}/${name}.crt` })),
]

const byRole: Readonly<Record<SetupRole, readonly GeneratedPath[]>> = {
  init: [
    ...onControlPlanes,
    ...cas.map((name) => ({ path: `${pki}/${name}.key`, unlessWith: `${pki}/${name}.crt` })),
    { path: `${pki}/sa.pub`, unlessWith: `${pki}/sa.key` },
  ],
  'control-plane': [
    ...onControlPlanes,
    ...inDirectory(pki, ['sa.key', 'sa.pub', ...cas.flatMap((name) => [`${name}.crt`, `${name}.key`])]),
  ],
  worker: [{ path: `${pki}/ca.crt` }],
}

/** Returns the paths that `init` or `join` writes. */
export function setupPaths(role: SetupRole, isUpstream: boolean): GeneratedPath[] {
  return [...onEveryNode, ...(isUpstream ? [] : kubeletUnit), ...byRole[role]]
}

/** A lab with an external etcd also writes these on its control plane nodes. */
export const externalEtcdPaths: readonly GeneratedPath[] = inDirectory(pki, [
  'etcd/ca.crt',
  'apiserver-etcd-client.crt',
  'apiserver-etcd-client.key',
])

/** `reset` empties, deletes or unmounts these. */
export const resetPaths: readonly string[] = [
  ...setupPaths('init', false).map(({ path }) => path),
  ...['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'].map((name) => `/etc/systemd/system/${name}.service`),
  pki,
  '/etc/cni/net.d',
  '/etc/default/quorate',
  '/etc/kubernetes/manifests',
  '/run/kubernetes',
  '/var/lib/dockershim',
  '/var/lib/etcd',
  '/var/lib/kube-proxy',
  '/var/lib/kubelet',
  '/var/lib/quorate',
  '/var/log/containers',
  '/var/log/pods',
]
