/** Renders a design for `quorate init --config`, as kubeadm's documents and Quorate's EndpointConfiguration. Defaults are omitted. */
import { zoneLabel } from '../api/well-known.js'
import { etcdAddresses } from './commands.js'
import type { Endpoint } from './endpoint.js'
import type { Networks } from './networks.js'
import { zoneName } from './placement.js'
import type { Topology } from './topology.js'

const kubeadmApiVersion = 'kubeadm.k8s.io/v1beta4'
const pkiDirectory = '/etc/kubernetes/pki'

interface Plan {
  readonly topology: Topology
  readonly endpoint: Endpoint
  readonly networks: Networks
  readonly zones: number
}

export function configurationOf({ topology, endpoint, networks, zones }: Plan): Readonly<Record<string, unknown>>[] {
  const { controlPlanes, etcd } = topology
  return [
    ...(zones > 1 ? [firstNode()] : []),
    {
      apiVersion: kubeadmApiVersion,
      kind: 'ClusterConfiguration',
      controlPlaneEndpoint: endpoint.address,
      networking: { podSubnet: networks.podCidr, serviceSubnet: networks.serviceCidr },
      ...(etcd.kind === 'external' ? { etcd: { external: externalEtcd(etcd.members) } } : {}),
    },
    ...(controlPlanes > 1
      ? [
          {
            apiVersion: 'quorate.dev/v1alpha1',
            kind: 'EndpointConfiguration',
            nodeLoadBalancer: true,
            ...(endpoint.kind === 'virtual-ip' ? { virtualIP: endpoint.host } : {}),
          },
        ]
      : []),
  ]
}

function firstNode(): Readonly<Record<string, unknown>> {
  const kubeletExtraArgs = [{ name: 'node-labels', value: `${zoneLabel}=${zoneName(0)}` }]
  return { apiVersion: kubeadmApiVersion, kind: 'InitConfiguration', nodeRegistration: { kubeletExtraArgs } }
}

/** The file names match those that `quorate etcd create` writes. */
function externalEtcd(members: number): Readonly<Record<string, unknown>> {
  const client = `${pkiDirectory}/apiserver-etcd-client`
  return {
    endpoints: etcdAddresses(members).map((address) => `https://${address}:2379`),
    caFile: `${pkiDirectory}/etcd/ca.crt`,
    certFile: `${client}.crt`,
    keyFile: `${client}.key`,
  }
}
