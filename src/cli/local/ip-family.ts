/** Chooses the IP family of `quorate up` from the flag, the kind configuration and the existing cluster. */
import { existsSync } from 'node:fs'
import { type ClusterIpFamily, clusterIpFamilies } from '../../api/ip-families.js'
import { QuorateError } from '../../base/errors.js'
import type { Capabilities } from '../../local/capabilities.js'
import type { KindConfig } from '../../local/config/kind/config-file.js'
import type { IgnoredField } from '../../local/config/kind/review.js'
import type { ClusterSettings } from '../../local/config/layout/settings.js'

export interface IpFamilyChoice {
  /** The field to spread into the cluster's settings. */
  readonly settings: Pick<ClusterSettings, 'ipFamily'>
  /** The configuration with the chosen family. */
  readonly config: KindConfig
  readonly ignored: readonly IgnoredField[]
}

/** `stored` is undefined for a new cluster. An invalid family stays in the configuration, whose review reports it. */
export function chooseIpFamily(flag: ClusterIpFamily | undefined, config: KindConfig, stored: ClusterSettings | undefined): IpFamilyChoice {
  const inFile = config.networking?.ipFamily || undefined
  if (flag && inFile && flag !== inFile)
    throw new QuorateError('BadUsage', `--ip-family ${flag} conflicts with networking.ipFamily in --config`, {
      remedy: 'Change the file, or omit --ip-family.',
    })
  // Earlier releases ignored the field, and their clusters must still start with the same file.
  const keepsIpv4 = stored !== undefined && stored.ipFamily === undefined && (inFile ?? 'ipv4') !== 'ipv4'
  const text = keepsIpv4 ? 'ipv4' : (flag ?? inFile ?? stored?.ipFamily ?? 'ipv4')
  const ipFamily = clusterIpFamilies.find((each) => each === text)
  return {
    settings: ipFamily && ipFamily !== 'ipv4' ? { ipFamily } : {},
    config: { ...config, networking: { ...config.networking, ipFamily: text } },
    ignored: keepsIpv4 ? [{ field: 'networking.ipFamily', reason: 'the cluster was created with only IPv4' }] : [],
  }
}

/** Simulated addresses need nothing from the machine, but containers need IPv6 in its kernel. Other checks require Linux. */
export function checkKernelIpv6({ ipFamily }: ClusterSettings, { containers }: Capabilities): void {
  if (ipFamily && containers && process.platform === 'linux' && !existsSync('/proc/sys/net/ipv6'))
    throw new QuorateError('RuntimeMissing', `cannot run containers with the IP family ${ipFamily}: this machine's kernel has no IPv6`, {
      remedy: 'Boot without the kernel parameter ipv6.disable=1, or use the IP family ipv4.',
    })
}
