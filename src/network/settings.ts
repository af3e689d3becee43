/** The sysctls that are needed to forward pod traffic and to apply policies to it. */
import type { IpFamily } from '../api/ip.js'
import { messageOf } from '../base/errors.js'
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

/** Sets all sysctls that it can, and then throws if one is still off. */
export async function applySettings(host: NetworkHost, families: readonly IpFamily[]): Promise<void> {
  const problems: string[] = []
  for (const { path, why } of settingsOf(families)) {
    try {
      // The bridge sysctls exist only after br_netfilter has been loaded.
      if (path.startsWith('net/bridge/') && (await host.readSetting(path)) === undefined) await loadModule(host, 'br_netfilter')
      if ((await host.readSetting(path)) !== '1') await host.writeSetting(path, '1')
    } catch (error) {
      problems.push(`cannot set ${path.replaceAll('/', '.')} to 1, without which ${why}: ${messageOf(error)}`)
    }
  }
  if (problems.length > 0) throw new Error(problems.join('; '))
}

async function loadModule(host: NetworkHost, name: string): Promise<void> {
  try {
    await host.run('modprobe', [name])
  } catch (error) {
    const remedy = `Run "modprobe ${name}" on the host, and list the module in a file in /etc/modules-load.d`
    throw new Error(`${messageOf(error)}. ${remedy}`, { cause: error })
  }
}
