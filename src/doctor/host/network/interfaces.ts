/** Reads the network interfaces of a host. */
import { parseIp } from '../../../api/ip.js'
import { jsonOf, type NamedView } from './node-context.js'

/** An entry of `ip -json -details address`. */
export interface Link {
  readonly ifname: string
  readonly mtu: number
  readonly link_netnsid?: number
  readonly linkinfo?: { readonly info_kind?: string; readonly info_data?: { readonly port?: number; readonly local?: string } }
  readonly addr_info?: readonly {
    readonly local?: string
    readonly prefixlen?: number
    readonly scope?: string
    readonly dynamic?: boolean
  }[]
}

export const linksOf = (host: NamedView): Promise<readonly Link[]> => jsonOf(host, ['ip', '-json', '-details', 'address'])

/** Returns whether the interface has the address. kube-proxy's IPVS mode puts those of Services on every host, so they do not count. */
export function hasIp({ ifname, addr_info = [] }: Link, address = ''): boolean {
  const ip = parseIp(address)
  return ip !== undefined && ifname !== 'kube-ipvs0' && addr_info.some(({ local = '' }) => parseIp(local)?.value === ip.value)
}
