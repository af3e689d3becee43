/**
 * Defines the name, file, CA and contents of each control plane certificate, as in kubeadm's "Implementation details". The phases and
 * `certs renew` use these names.
 */
import { parseCidr, formatIp, parseIp } from '../../api/ip.js'
import { withoutBrackets } from '../../base/host-port.js'
import type { LeafOptions } from '../../pki/certificates.js'
import { kubeletClientUser } from '../../pki/cluster-pki.js'
import type { ApiEndpoint, ClusterConfiguration } from '../config/types.js'

/** The node for which certificates are generated. */
export interface CertificateOwner {
  readonly cluster: ClusterConfiguration
  readonly nodeName: string
  readonly endpoint: ApiEndpoint
}

export type CaName = 'ca' | 'front-proxy-ca' | 'etcd-ca'

export interface CaSpec {
  readonly name: CaName
  /** The path in the certificates directory, without an extension, such as "etcd/ca". */
  readonly file: string
  readonly commonName: string
  /** A description for the command's output. */
  readonly purpose: string
}

export interface LeafSpec {
  readonly name: string
  readonly file: string
  readonly authority: CaName
  readonly purpose: string
  leaf(owner: CertificateOwner): LeafOptions
}

export const caSpecs: readonly CaSpec[] = [
  {
    name: 'ca',
    file: 'ca',
    commonName: 'kubernetes',
    purpose: 'the Kubernetes CA, which signs the certificates of the Kubernetes components',
  },
  { name: 'front-proxy-ca', file: 'front-proxy-ca', commonName: 'front-proxy-ca', purpose: 'the front proxy CA' },
  { name: 'etcd-ca', file: 'etcd/ca', commonName: 'etcd-ca', purpose: 'the etcd CA' },
]

/** Returns whether Quorate manages this CA and its certificates. It does not manage those of an external etcd. */
export function isOwn(authority: CaName, { etcd }: ClusterConfiguration): boolean {
  return authority !== 'etcd-ca' || etcd.local !== undefined
}

export const leaves: readonly LeafSpec[] = [
  {
    name: 'apiserver',
    file: 'apiserver',
    authority: 'ca',
    purpose: 'serving the Kubernetes API',
    leaf: (owner) => ({ commonName: 'kube-apiserver', usages: ['server'], ...apiServerNames(owner) }),
  },
  {
    name: 'apiserver-kubelet-client',
    file: 'apiserver-kubelet-client',
    authority: 'ca',
    purpose: 'the API server to connect to kubelets',
    leaf: () => ({ commonName: kubeletClientUser, usages: ['client'] }),
  },
  {
    name: 'front-proxy-client',
    file: 'front-proxy-client',
    authority: 'front-proxy-ca',
    purpose: 'the front proxy client',
    leaf: () => ({ commonName: 'front-proxy-client', usages: ['client'] }),
  },
  {
    name: 'etcd-server',
    file: 'etcd/server',
    authority: 'etcd-ca',
    purpose: 'serving etcd',
    leaf: (owner) => member(owner, owner.cluster.etcd.local?.serverCertSANs),
  },
  {
    name: 'etcd-peer',
    file: 'etcd/peer',
    authority: 'etcd-ca',
    purpose: 'etcd nodes to communicate with each other',
    leaf: (owner) => member(owner, owner.cluster.etcd.local?.peerCertSANs),
  },
  {
    name: 'etcd-healthcheck-client',
    file: 'etcd/healthcheck-client',
    authority: 'etcd-ca',
    purpose: 'liveness probes to healthcheck etcd',
    leaf: () => ({ commonName: 'kube-etcd-healthcheck-client', usages: ['client'] }),
  },
  {
    name: 'apiserver-etcd-client',
    file: 'apiserver-etcd-client',
    authority: 'etcd-ca',
    purpose: 'the API server to access etcd',
    leaf: () => ({ commonName: 'kube-apiserver-etcd-client', usages: ['client'] }),
  },
]

/** Returns an address in the Service range. The default is the first, which belongs to the `kubernetes` Service. */
export function serviceAddress(serviceSubnet: string, index = 1n): string {
  const cidr = parseCidr(serviceSubnet.split(',')[0]?.trim() ?? '')
  if (!cidr) throw new TypeError(`${serviceSubnet} is not a valid CIDR`)
  return formatIp({ family: cidr.family, value: cidr.first + index })
}

function apiServerNames({ cluster, nodeName, endpoint }: CertificateOwner): Pick<LeafOptions, 'dnsNames' | 'ipAddresses'> {
  const { serviceSubnet, dnsDomain } = cluster.networking
  const service = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc', `kubernetes.default.svc.${dnsDomain}`]
  const shared = cluster.controlPlaneEndpoint ? [hostOf(cluster.controlPlaneEndpoint)] : []
  return alternativeNames([
    nodeName,
    ...service,
    serviceAddress(serviceSubnet),
    endpoint.advertiseAddress,
    ...shared,
    ...(cluster.apiServer.certSANs ?? []),
  ])
}

function member({ nodeName, endpoint }: CertificateOwner, further: readonly string[] = []): LeafOptions {
  const names = [nodeName, 'localhost', endpoint.advertiseAddress, '127.0.0.1', '::1', ...further]
  return { commonName: nodeName, usages: ['server', 'client'], ...alternativeNames(names) }
}

function alternativeNames(names: readonly string[]): Pick<LeafOptions, 'dnsNames' | 'ipAddresses'> {
  const all = [...new Set(names)]
  return { dnsNames: all.filter((name) => !parseIp(name)), ipAddresses: all.filter((name) => parseIp(name)) }
}

/** Returns the host in HOST, HOST:PORT or [HOST]:PORT. */
export function hostOf(hostPort: string): string {
  if (parseIp(hostPort)) return hostPort
  return withoutBrackets(hostPort.replace(/:\d+$/, ''))
}

export function portOf(hostPort: string): number | undefined {
  const [, port] = (parseIp(hostPort) ? null : /:(\d+)$/.exec(hostPort)) ?? []
  return port === undefined ? undefined : Number(port)
}
