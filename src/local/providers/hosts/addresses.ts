/** The addresses in a lab's /24 network. They never change, because certificates and etcd's member list contain them. */
import { kindPodCidrs } from '../../../api/ip-families.js'
import type { ClusterSettings } from '../../config/layout/settings.js'
import { type Subnets, subnetsWith } from '../../config/layout/subnets.js'
import { type Addresses, addressesOn } from '../../linux/namespaces/fabric.js'
import { type LabHost, type LabState, roles } from './lab-state.js'

type Network = Pick<LabState, 'containers'>

/** Returns the first three bytes of the lab's IPv4 addresses. */
export function addressPrefix({ containers }: Network): string {
  return containers ? containers.subnet.replace(/\.0\/24$/, '') : '10.89.0'
}

export function addressesEndingIn(state: Network, last: number): Addresses {
  const prefix = addressPrefix(state)
  return { ...addressesOn(Number(prefix.split('.')[2]), last), ip: `${prefix}.${last}` }
}

export function hostAddresses(state: Network, { role, index }: Pick<LabHost, 'role' | 'index'>): Addresses {
  return addressesEndingIn(state, roles[role].addressBase + index)
}

/** A container engine keeps the first address for itself. */
export function gatewayAddresses(state: Network): Addresses {
  return addressesEndingIn(state, state.containers ? 2 : 1)
}

export function virtualIpOf(state: Network): string {
  return addressesEndingIn(state, 5).ip
}

/** Returns the networks of pods and Services. */
export function labSubnets(settings: ClusterSettings | undefined): Subnets {
  return subnetsWith(kindPodCidrs, settings)
}

/** Returns a shell command that sets $interface to the one in the network of a variable's address. In a container, it may not be eth0. */
export function findInterface(variable: string): string {
  return `interface=$(ip -4 route show scope link proto kernel match "$${variable}" | awk '{ print $3; exit }')`
}
