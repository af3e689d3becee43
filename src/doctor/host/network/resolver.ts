import { isReady } from '../../../api/conditions.js'
import type { Check, Finding } from '../../findings/check.js'
import { type Addon, addonsOf, affectedBy } from '../../checks/network/addons/addons.js'
import { corefileOf, forwardsToResolvConf } from '../../checks/network/addons/corefile.js'
import { restartCommand } from '../../checks/network/addons/repairs.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { networkSubject } from '../../objects/subject.js'
import type { Hosts } from '../host.js'
import type { HostView } from '../view.js'
import { type Kubelet, perKubelet, setField } from '../worker/kubelet.js'

const defaultPath = '/etc/resolv.conf'
/** systemd-resolved and NetworkManager list the real servers in these files when /etc/resolv.conf names their local stub. */
const candidates = ['/run/systemd/resolve/resolv.conf', '/run/NetworkManager/no-stub-resolv.conf', defaultPath]

/** Checks the resolv.conf that the kubelet copies for CoreDNS. Inside its pod, a loopback address is CoreDNS itself. */
export const resolver: Check<Hosts> = {
  id: 'host-resolver',
  area: 'network',
  title: "a kubelet's resolv.conf that sends CoreDNS into a forwarding loop",
  explanation: {
    reads: "The kubelet's configuration file and the resolv.conf that it names.",
    manually: 'On the host, check that the file in resolvConf has no nameserver on a loopback address, such as 127.0.0.53.',
    commands: ['grep resolvConf /var/lib/kubelet/config.yaml', 'cat /etc/resolv.conf'],
  },
  run: perKubelet(async (kubelet, { api }) => (api ? inspect(kubelet, api) : [])),
}

/** Returns the servers in a resolv.conf file. */
export async function nameserversIn(view: HostView, path: string): Promise<readonly string[]> {
  return [...((await view.file(path)) ?? '').matchAll(/^\s*nameserver\s+(\S+)/gm)].map(([, server = '']) => server)
}

async function inspect(kubelet: Kubelet, api: Snapshot): Promise<readonly Finding[]> {
  const { node, view, setup } = kubelet
  const clusterDns = setup.setting('clusterDNS')?.value.split(',') ?? []
  const isLoop = (server: string) => /^(127\.|::1$)/.test(server) || clusterDns.includes(server)
  const path = setup.setting('resolvConf')?.value ?? defaultPath
  const looping = (await nameserversIn(view, path)).find(isLoop)
  const addon = looping && (await forwardingServer(api))
  if (!addon) return []
  const servers = await Promise.all(candidates.map((each) => nameserversIn(view, each)))
  const usable = candidates.find((_, at) => servers[at]?.length && !servers[at].some(isLoop))
  const failing = addon.pods.filter((pod) => pod.spec?.nodeName === node && !isReady(pod))
  return [
    {
      cause: `${path} on ${node} names the DNS server ${looping}, which sends CoreDNS on that node into a forwarding loop`,
      about: [networkSubject('Resolver', node), ...affectedBy(addon, failing)],
      evidence: ['the kubelet passes this file (resolvConf) to CoreDNS, and the Corefile forwards to its servers'],
      remedy: usable
        ? `Set the kubelet's resolvConf to ${usable}, and restart the kubelet and CoreDNS.`
        : `List the upstream DNS servers in ${path} instead, and restart CoreDNS.`,
      commands: [...(usable ? setField(kubelet, 'resolvConf', usable) : []), restartCommand(addon)],
      ...(failing.length === 0 ? { isRisk: true } : {}),
    },
  ]
}

async function forwardingServer(api: Snapshot): Promise<Addon | undefined> {
  for (const addon of await addonsOf(api, 'dns')) {
    const { corefile } = await corefileOf(api, addon)
    if (corefile && forwardsToResolvConf(corefile) && addon.spec.dnsPolicy === 'Default' && !addon.spec.hostNetwork) return addon
  }
  return undefined
}
