/** Works out the names and addresses that each serving certificate must cover, from the way in which its clients connect. */
import { formatIp, parseCidr } from '../../../api/ip.js'
import { joinHostPort } from '../../../base/host-port.js'
import { mostSupported } from '../control-plane/instances.js'
import type { HostPki } from './inventory.js'
import { hostsIn } from './pem-files.js'
import type { Role } from './roles.js'
import type { Survey } from './survey.js'

/** The purpose of each name. */
export type RequiredNames = ReadonlyMap<string, string>

export function requiredNames(survey: Survey, node: HostPki, { name }: Role): RequiredNames {
  if (name === 'apiserver')
    return node.components['kube-apiserver']?.flags.has('tls-sni-cert-key') ? new Map() : apiServerNames(survey, node)
  const etcdHosts = (flag: string) => hostsIn(node.components.etcd?.flags.get(flag))
  if (name === 'etcd-peer') return new Map(named(etcdHosts('initial-advertise-peer-urls'), 'the peer address of this etcd member'))
  if (name !== 'etcd-server') return new Map()
  const dialed = hostsIn(node.components['kube-apiserver']?.flags.get('etcd-servers'))
  const used = [...etcdHosts('advertise-client-urls'), ...etcdHosts('listen-client-urls').filter((host) => dialed.includes(host))]
  return new Map(named(used, 'a client address of this etcd member'))
}

export function apiServerNames(survey: Survey, { components }: HostPki): RequiredNames {
  const flags = components['kube-apiserver']?.flags
  const services = parseCidr(flags?.get('service-cluster-ip-range')?.split(',')[0] ?? '')
  const serviceIp = services && formatIp({ family: services.family, value: services.first + 1n })
  return new Map([
    ...named(['kubernetes.default.svc'], 'the name of the kubernetes Service'),
    ...named([serviceIp], 'the IP address of the kubernetes Service'),
    ...named([flags?.get('advertise-address')], 'the address of this node'),
    ...named(hostsIn(sharedEndpoint(survey, 2)), 'the control plane endpoint'),
  ])
}

function named(names: readonly (string | undefined)[], purpose: string): [string, string][] {
  return names.flatMap((name) => (name && name !== '0.0.0.0' && name !== '::' ? [[name, purpose]] : []))
}

/** Returns the server that the administrators' kubeconfigs use, if at least `usersMin` kubeconfigs agree on it. */
export function sharedEndpoint({ nodes }: Survey, usersMin = 1): string | undefined {
  const direct = nodes.flatMap(({ kubeconfigs }) => kubeconfigs).filter(({ server, serverName }) => server && !serverName)
  const usersOf = (url: string | undefined) => direct.filter(({ server }) => server === url).length
  const candidates = direct.filter(({ role, server }) => !role.component && usersOf(server) >= usersMin).map(({ server }) => server)
  return mostSupported(candidates, usersOf)
}

/** Returns the URL of a node's own API server. */
export function apiServerUrl({ components }: HostPki): string | undefined {
  const flags = components['kube-apiserver']?.flags
  return flags && `https://${joinHostPort(flags.get('advertise-address') ?? '127.0.0.1', Number(flags.get('secure-port') ?? 6443))}`
}
