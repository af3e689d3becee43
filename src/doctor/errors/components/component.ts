/** The programs of a cluster whose messages the doctor knows. */
import { sh } from '../../../base/shell-word.js'

export const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const
/** "docker" includes cri-dockerd. */
export const runtimes = ['containerd', 'crio', 'docker'] as const
/** "network" is any network plugin. */
const addons = ['kube-proxy', 'coredns', 'network'] as const
export const components = ['kubelet', 'kubeadm', 'etcd', ...controlPlane, ...runtimes, ...addons] as const

export type Component = (typeof components)[number]

/** Returns whether systemd runs the component on every node. */
export const isService = (component: Component): boolean => component === 'kubelet' || runtimes.some((each) => each === component)

/** Returns whether kubeadm runs the component as a static pod. */
export const isStaticPod = (component: Component | undefined): component is Component =>
  component === 'etcd' || controlPlane.some((each) => each === component)

/** Returns whether the component runs in a pod that needs the control plane. */
export const isAddon = (name: string | undefined): boolean => addons.some((each) => each === name)

const displayNames: Partial<Record<Component, string>> = {
  kubelet: 'the kubelet',
  crio: 'CRI-O',
  docker: 'Docker Engine',
  coredns: 'CoreDNS',
  network: 'the network plugin',
}

/** Returns the name by which a sentence refers to the component. */
export const displayName = (component: Component): string => displayNames[component] ?? component

/** Returns the place in which kubeadm keeps the component's flags. */
export function flagsPlace(component: Component | undefined): string {
  if (component === 'kubelet') return '/var/lib/kubelet/kubeadm-flags.env, /etc/default/kubelet or its systemd unit'
  return isStaticPod(component) ? `/etc/kubernetes/manifests/${component}.yaml or its systemd unit` : 'its command line'
}

const networkPlugins = /^(?:kube-flannel|flanneld?|calico-node|cilium(?:-agent)?|weave(?:-net)?|kindnet(?:-cni)?|kube-router|canal)(?:-|$)/

/** Returns the component that a unit, a program, a container or a pod with this name runs. */
export function componentNamed(name: string): Component | undefined {
  if (networkPlugins.test(name)) return 'network'
  if (/^(?:dockerd|cri-dockerd?)$/.test(name)) return 'docker'
  // The other programs with such a prefix, such as containerd-shim and etcd-operator, are no components.
  if (/^(?:containerd|docker|crio|kubelet|kubeadm)-|-operator/.test(name)) return undefined
  return components.find((each) => each !== 'network' && (name === each || name.startsWith(`${each}-`)))
}

/** Returns the command that prints the component's latest log. It runs on a node, and needs the API only for add-ons. */
export function logScript(component: Component): string {
  if (component === 'kubeadm') return logScript('kubelet')
  if (component === 'network') return 'kubectl get pods -A -o wide'
  if (component === 'coredns') return 'kubectl logs -n kube-system -l k8s-app=kube-dns'
  if (isService(component)) return sh`journalctl -u ${component} -n 100 --no-pager`
  return sh`crictl logs --tail 100 "$(crictl ps -a -q --latest --name ${component})"`
}
