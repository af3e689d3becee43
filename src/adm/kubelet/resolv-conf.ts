/**
 * With systemd-resolved, /etc/resolv.conf names a resolver on the loopback address. In a pod, that address is the pod itself, so CoreDNS
 * would forward queries to itself. Like kubeadm, each node gives its kubelet the file that lists the upstream servers instead.
 */
import type { NodeFiles } from '../machine/node-files.js'
import { hasSystemd } from '../service/choose.js'
import { isServiceActive } from '../service/is-active.js'

type Configuration = Readonly<Record<string, unknown>>

const upstreamServersPath = '/run/systemd/resolve/resolv.conf'

/** Returns the KubeletConfiguration with this host's resolvConf. A value that the user set stays, even an empty one. */
export function withResolvConf(
  configuration: Configuration,
  files: NodeFiles,
  isActive: (service: string) => boolean = isServiceActive,
): Configuration {
  if (typeof configuration.resolvConf === 'string' || !hasSystemd(files) || !isActive('systemd-resolved')) return configuration
  return { ...configuration, resolvConf: upstreamServersPath }
}
