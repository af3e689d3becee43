/** Chooses the IP family of `quorate up` from the flag, the kind configuration and the existing cluster. */
import { existsSync } from 'node:fs'
import { type ClusterIpFamily, clusterIpFamilies } from '../../api/ip-families.js'
import { QuorateError } from '../../base/errors.js'
import type { Capabilities } from '../../local/capabilities.js'
import type { KindConfig } from '../../local/config/kind/config-file.js'
import type { ClusterSettings } from '../../local/config/layout/settings.js'

export interface IpFamilyChoice {
  /** The field to spread into the cluster's settings. */
  readonly settings: Pick<ClusterSettings, 'ipFamily'>
  /** The configuration with the chosen family. */
  readonly config: KindConfig
}

/** `stored` is undefined for a new cluster. An invalid family stays in the configuration, whose review reports it. */
export function chooseIpFamily(flag: ClusterIpFamily | undefined, config: KindConfig, stored: ClusterSettings | undefined): IpFamilyChoice {
  const inFile = config.networking?.ipFamily || undefined
  if (flag && inFile && flag !== inFile)
    throw new QuorateError('BadUsage', `--ip-family ${flag} conflicts with networking.ipFamily in --config`, {
      remedy: 'Change the file, or omit --ip-family.',
    })
  const text = flag ?? inFile ?? stored?.ipFamily ?? 'ipv4'
  const ipFamily = clusterIpFamilies.find((each) => each === text)
  return {
    settings: ipFamily && ipFamily !== 'ipv4' ? { ipFamily } : {},
    config: { ...config, networking: { ...config.networking, ipFamily: text } },
  }
}

/** Simulated addresses need nothing from the machine, but containers need IPv6 in its kernel. Other checks require Linux. */
function lacksKernelIpv6({ containers }: Capabilities): boolean {
  return containers && process.platform === 'linux' && !existsSync('/proc/sys/net/ipv6')
}

/** Throws QuorateError RuntimeMissing if the cluster needs IPv6 and the kernel lacks it. */
export function checkKernelIpv6({ ipFamily }: ClusterSettings, capabilities: Capabilities): void {
  if (ipFamily && lacksKernelIpv6(capabilities))
    throw new QuorateError('RuntimeMissing', `cannot run containers with the IP family ${ipFamily}: this machine's kernel has no IPv6`, {
      remedy: 'Boot without the kernel parameter ipv6.disable=1, or use the IP family ipv4.',
    })
}
