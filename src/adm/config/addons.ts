/** Decides which addons `init` leaves out, from the configuration and the skipped phases. */
import type { NetworkConfiguration } from './network.js'
import type { ClusterConfiguration } from './types.js'

export interface AddonChoices {
  readonly cluster: ClusterConfiguration
  readonly network?: NetworkConfiguration
  readonly skippedPhases?: readonly string[]
}

export function usesBuiltInNetwork(choices: AddonChoices): boolean {
  return choices.cluster.networking.podSubnet !== undefined && choices.network?.disabled !== true && !isSkipped(choices, 'network')
}

/** Returns the configuration to store in the cluster. As in kubeadm, a skipped addon is stored as disabled, so that upgrades skip it too. */
export function withSkippedAddons(choices: AddonChoices): ClusterConfiguration {
  const { cluster } = choices
  return {
    ...cluster,
    ...(isSkipped(choices, 'coredns') ? { dns: { ...cluster.dns, disabled: true } } : {}),
    ...(isSkipped(choices, 'kube-proxy') ? { proxy: { ...cluster.proxy, disabled: true } } : {}),
  }
}

function isSkipped({ skippedPhases = [] }: AddonChoices, addon: string): boolean {
  return skippedPhases.includes('addon') || skippedPhases.includes(`addon/${addon}`)
}
