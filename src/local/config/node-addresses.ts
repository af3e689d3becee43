import { type Cidr, formatIp, parseCidr } from '../../api/ip.js'
import type { ClusterSettings } from './layout/settings.js'

/**
 * The simulated node network of a local cluster, 172.18.0.0/16. These addresses appear in Node statuses and certificates, but the servers
 * really listen on the same ports of the loopback address.
 */
const firstControlPlane = 2
const realNode = 31
const firstWorker = 32
const workersMax = 256 * 256 - firstWorker - 2

const prefix = '172.18.'

export const nodeNetwork = `${prefix}0.0/16`
export const maxWorkers = workersMax

/** The default Service CIDR is kubeadm's. */
export function subnetsOf({ podSubnet = '10.128.0.0/9', serviceSubnet = '10.96.0.0/12' }: ClusterSettings = {}): {
  readonly podSubnet: string
  readonly serviceSubnet: string
} {
  return { podSubnet, serviceSubnet }
}

/** Returns the networks of nodes and pods. */
export function simulatedNetworks(settings: ClusterSettings | undefined): string[] {
  return [nodeNetwork, subnetsOf(settings).podSubnet]
}

/** Returns the cluster IP of the `kubernetes` Service. */
export function serviceIpOf(settings: ClusterSettings | undefined): string {
  const { family, first } = parseCidr(subnetsOf(settings).serviceSubnet) as Cidr
  return formatIp({ family, value: first + 1n })
}

export function controlPlaneAddress(index: number): string {
  return addressAt(firstControlPlane + index)
}

export const realNodeAddress = addressAt(realNode)

export function workerAddress(index: number): string {
  return addressAt(firstWorker + index)
}

function addressAt(place: number): string {
  return `${prefix}${place >> 8}.${place & 255}`
}
