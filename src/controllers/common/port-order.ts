/**
 * Orders the ports of Endpoints and EndpointSlices by the 128-bit FNV-1a hash of each port, formatted as Go prints the struct. The order is
 * arbitrary, but it matches upstream.
 */
import type { EndpointPort } from '../../api/types/core-v1.js'
import type { EndpointPort as SlicePort } from '../../api/types/discovery-v1.js'

const offset = 0x6c62272e07bb014262b821756295c58dn
const prime = 0x1000000000000000000013bn
const bits = 0xffffffffffffffffffffffffffffffffn

export const orderPorts = (ports: readonly EndpointPort[]): EndpointPort[] =>
  byHash(ports, ({ name = '', port, protocol = '', appProtocol }) => [
    `Name:(string)${name}`,
    `Port:(int32)${port}`,
    `Protocol:(v1.Protocol)${protocol}`,
    `AppProtocol:(*string)${appProtocol ?? absent}`,
  ])

export const orderSlicePorts = (ports: readonly SlicePort[]): SlicePort[] =>
  byHash(ports, ({ name, port, protocol, appProtocol }) => [
    `Name:(*string)${name ?? absent}`,
    `Protocol:(*v1.Protocol)${protocol ?? absent}`,
    `Port:(*int32)${port ?? absent}`,
    `AppProtocol:(*string)${appProtocol ?? absent}`,
  ])

const absent = '<nil>'

function byHash<T>(ports: readonly T[], fieldsOf: (port: T) => readonly string[]): T[] {
  if (ports.length < 2) return [...ports]
  const hashed = ports.map((port) => ({ port, hash: fnv128a(`(v1.EndpointPort){${fieldsOf(port).join(' ')}}`) }))
  return hashed.sort((a, b) => (a.hash < b.hash ? -1 : a.hash > b.hash ? 1 : 0)).map(({ port }) => port)
}

function fnv128a(text: string): bigint {
  let hash = offset
  for (const byte of new TextEncoder().encode(text)) hash = ((hash ^ BigInt(byte)) * prime) & bits
  return hash
}
