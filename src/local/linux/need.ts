/** The requirements that nodes with containers and whole hosts share. */

export interface Need {
  readonly cause: string
  /** The command that fixes the problem. */
  readonly remedy: string
}

/** Returns a need if the machine's bridges bypass netfilter. */
export function bridgeFilterNeeds(exists: (path: string) => boolean): Need[] {
  if (exists('/proc/sys/net/bridge/bridge-nf-call-iptables')) return []
  const cause = 'the br_netfilter kernel module is not loaded, so Services, DNS and NetworkPolicies would not work between pods'
  return [{ cause, remedy: 'sudo modprobe br_netfilter' }]
}
