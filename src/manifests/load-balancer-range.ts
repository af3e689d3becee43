/**
 * A local cluster with real pods gives LoadBalancer Services loopback addresses, because the user's machine reaches those without root.
 * Its nodes have a route for that range, from which the kubelet and the pod network learn which addresses must leave a pod.
 */

/** The loopback addresses that a LoadBalancer can have to itself, as a range for nftables. Programs listen in 127.0.0.0/16. */
export const routableLoopbackRange = '127.1.0.0-127.255.255.255'

/** Returns whether an address or a CIDR is in `routableLoopbackRange`. */
export function isRoutableLoopback(address: string): boolean {
  return address.startsWith('127.') && !address.startsWith('127.0.')
}

/** Returns the arguments of `ip` that add the route to a node. */
export function addRangeArguments(cidr: string): string[] {
  return ['route', 'replace', 'local', cidr, 'dev', 'lo']
}

/** The arguments of `ip` that list that route. The routes of the loopback interface's own addresses have another protocol. */
export const listRangeArguments: readonly string[] = '-j -4 route show table local type local dev lo proto boot root 127.0.0.0/8'.split(' ')

/** Returns the range in the output of `listRangeArguments`, or undefined if the node has none. */
export function listedRange(output: string): string | undefined {
  const routes: readonly { readonly dst: string }[] = JSON.parse(output.trim() || '[]')
  return routes.find(({ dst }) => isRoutableLoopback(dst))?.dst
}
