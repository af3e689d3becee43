/** The commands and paths that differ between the distributions of Kubernetes. The rows of the table refer to them as placeholders. */
import type { Distribution } from '../kinds/distribution.js'
import { type Component, flagsPlace } from './component.js'

export interface Installation {
  /** The place of a component's flags. */
  readonly flags: string
  /** The sentence that renews the certificates of the control plane. */
  readonly renew: string
  /** The sentence that gets a kubelet new credentials. */
  readonly rejoin: string
  /** The sentence that restores the kubelet's configuration and CA. */
  readonly nodeFiles: string
  /** The sentences about credentials that the API server rejects. */
  readonly unauthorized: string
  readonly containerdConfig: string
  /** The sentence on how the installer sets the pod range, if it needs one. */
  readonly podRange?: string
  /** The sentence on how to convert the installer's own configuration, if it needs one. */
  readonly migrate?: string
  /** The sentences on the usual reasons why the component exits, if it has any. */
  readonly usualExits?: string
}

const expired =
  'Its client certificate or token has expired, or comes from another CA or signing key. Renew or replace its kubeconfig, and restart it. Renewed certificates also need a restart.'
const iamRole =
  "On EKS, the node's IAM role needs an access entry of the type EC2_LINUX, or an entry in the ConfigMap aws-auth with the groups system:bootstrappers and system:nodes. Use the ARN of the role without its path, not that of the instance profile."

const kubeletExits =
  'With kubeadm, the kubelet keeps restarting until "kubeadm init" or "kubeadm join" has run. After that, the usual causes are swap, which "swapoff -a" turns off, and a cgroup driver that differs from that of the container runtime.'

const kubeadm = {
  renew: 'Renew the expired certificates with "kubeadm certs renew", and restart the components that use them.',
  rejoin:
    'Create a new /etc/kubernetes/kubelet.conf with "kubeadm kubeconfig user" on a control plane node, or join the node again. "kubeadm certs renew" does not renew this certificate.',
  nodeFiles:
    '"kubeadm init" or "kubeadm join" writes that file, and the kubelet keeps restarting until then. On a node that has joined, "kubeadm upgrade node phase kubelet-config" restores the configuration, and a control plane node has a copy of the CA.',
  unauthorized: expired,
  containerdConfig: '/etc/containerd/config.toml',
  podRange: '"kubeadm init" sets them only if it gets --pod-network-cidr.',
  migrate: 'For kubeadm, run "kubeadm config migrate" of a release that supports both.',
}

const general: Installation = {
  flags: "the distribution's configuration",
  renew: "Renew the expired certificates with the distribution's own tools, and restart the components that use them.",
  rejoin: 'Join the node again, or replace it, so that the kubelet gets new credentials.',
  nodeFiles: "The node's bootstrap writes that file, so read its log, and run it again or replace the node.",
  unauthorized: expired,
  containerdConfig: kubeadm.containerdConfig,
}

/** Without evidence of a distribution, the advice names those of kubeadm and EKS under a condition. */
const unknown = {
  ...kubeadm,
  renew: 'Renew the expired certificates, with "kubeadm certs renew" if kubeadm manages them, and restart the components that use them.',
  rejoin: `${general.rejoin} With kubeadm, "kubeadm kubeconfig user" on a control plane node also creates a new /etc/kubernetes/kubelet.conf.`,
  nodeFiles: `${general.nodeFiles} With kubeadm, that is "kubeadm init" or "kubeadm join".`,
  unauthorized: `${expired} On EKS, check instead that an access entry or the ConfigMap aws-auth has the node's IAM role.`,
}

const rancher = (name: 'k3s' | 'rke2'): Installation => ({
  ...general,
  flags: `/etc/rancher/${name}/config.yaml or the systemd unit of ${name}`,
  renew: `Restart ${name} on the servers and then on the agents, which renews expired certificates.`,
  rejoin: `Restart ${name} on the node, which requests new certificates with its token.`,
  containerdConfig: `the template in /var/lib/rancher/${name}/agent/etc/containerd`,
})

const managed: Installation = {
  ...general,
  flags: "the node pool's configuration",
  renew: "The provider manages the control plane's certificates, so rotate the cluster's credentials there, and replace the node.",
}

const others: Partial<Record<Distribution, Installation>> = {
  k3s: rancher('k3s'),
  RKE2: rancher('rke2'),
  EKS: { ...managed, flags: "the node's user data", unauthorized: `${iamRole} Otherwise, its credentials have expired.` },
  GKE: managed,
  AKS: managed,
  MicroK8s: {
    ...general,
    flags: '/var/snap/microk8s/current/args',
    renew: 'Renew the expired certificates with "microk8s refresh-certs".',
    containerdConfig: '/var/snap/microk8s/current/args/containerd-template.toml',
  },
  minikube: {
    ...general,
    flags: '--extra-config of "minikube start"',
    renew: 'Run "minikube start" again, which renews expired certificates.',
  },
}

export function installationOf(distribution: Distribution | undefined, component: Component | undefined): Installation {
  const own = { flags: flagsPlace(component), ...(component === 'kubelet' ? { usualExits: kubeletExits } : {}) }
  if (distribution === undefined) return { ...unknown, ...own }
  if (distribution === 'kubeadm') return { ...kubeadm, ...own }
  return others[distribution] ?? general
}

const kubeadmFiles = /\/etc\/kubernetes|\/var\/lib\/kubelet\/(?:config|kubeadm|pki)|\/var\/lib\/etcd/
/** These distributions run the kubelet, the control plane and containerd from one service, under paths of their own. */
const bundled: ReadonlySet<unknown> = new Set<Distribution>(['k3s', 'RKE2', 'MicroK8s', 'k0s', 'Talos'])
const separateServices = /journalctl -u|systemctl |crictl |\bctr |containerd/

/** Returns whether a command can work on a node of the distribution. One that runs kubeadm needs evidence of kubeadm. */
export function worksOn(distribution: Distribution | undefined, command: string): boolean {
  if (distribution === 'kubeadm') return true
  if (/(?:^|; )kubeadm /.test(command)) return false
  if (distribution === undefined) return true
  return !kubeadmFiles.test(command) && !(bundled.has(distribution) && separateServices.test(command))
}
