/** The sysctls that are needed to forward pod traffic and to apply policies to it. */
import type { IpFamily } from '../api/ip.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import type { NetworkHost } from './host/host.js'

interface Setting {
  readonly path: string
  readonly why: string
}

function settingsOf(families: readonly IpFamily[]): Setting[] {
  const forwarding = 'pod traffic is not forwarded'
  const bridge = 'NetworkPolicies and Services do not work between pods on this node'
  return [
    ...(families.includes('IPv4') ? [{ path: 'net/ipv4/ip_forward', why: forwarding }] : []),
    ...(families.includes('IPv6') ? [{ path: 'net/ipv6/conf/all/forwarding', why: forwarding }] : []),
    // Both are needed for any IP family, because pods always have IPv6 link-local addresses.
    { path: 'net/bridge/bridge-nf-call-iptables', why: bridge },
    { path: 'net/bridge/bridge-nf-call-ip6tables', why: bridge },
  ]
}

/** Sets the sysctls. A failure is logged with its consequence, and does not stop the others. */
export async function applySettings(host: NetworkHost, logger: Logger, families: readonly IpFamily[]): Promise<void> {
  const settings = settingsOf(families)
  const values = await Promise.all(settings.map(({ path }) => host.readSetting(path)))
  // The bridge sysctls exist only after br_netfilter has been loaded.
  if (settings.some(({ path }, i) => path.startsWith('net/bridge/') && values[i] === undefined))
    await loadModule(host, logger, 'br_netfilter')
  for (const [i, { path, why }] of settings.entries()) {
    if (values[i] === '1') continue
    try {
      await host.writeSetting(path, '1')
    } catch (error) {
      logger.error('Failed to set a kernel parameter', { setting: path.replaceAll('/', '.'), consequence: why, error: messageOf(error) })
    }
  }
}

async function loadModule(host: NetworkHost, logger: Logger, name: string): Promise<void> {
  try {
    await host.run('modprobe', [name])
  } catch (error) {
    logger.error('Failed to load a kernel module', {
      module: name,
      error: messageOf(error),
      remedy: `Run "modprobe ${name}" on the host, and list the module in a file in /etc/modules-load.d.`,
    })
  }
}
