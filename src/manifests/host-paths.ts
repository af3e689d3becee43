/** The paths on a node that several layers must agree on. */

/** Container runtimes read the pod network's configuration here by default. */
export const cniConfDirectory = '/etc/cni/net.d'

/** A lab that is not initialized keeps the manifests of its add-ons here. */
export const addOnDirectory = '/opt/kubernetes/addons'

/** The file that kubernetes.io's installation steps create for the package repository. */
export const aptSourceFile = '/etc/apt/sources.list.d/kubernetes.list'

/** The kubelet of a compact node reports and crashes its components through this socket. */
export const compactControlSocket = '/var/lib/kubelet/control.sock'

/** Returns the directory with the token and the configuration of an add-on that a compact node hosts. */
export function hostedAddonDirectory(name: string): string {
  return `/var/lib/quorate/${name}`
}
