import { findCondition } from '../../api/conditions.js'
import type { IPAddress, ServiceCIDR } from '../../api/types/networking-v1.js'
import { hasReason } from '../../api/status.js'
import type { Random } from '../../base/random.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import { type Cidr, contains, formatIp, type IpFamily, parseCidr, parseIp } from '../../api/ip.js'
import { ipFamilyOf } from '../../api/ip-families.js'

/** An IP could not be allocated. The message becomes part of the Service's field error. */
export class AddressUnavailable extends Error {
  override readonly name = 'AddressUnavailable'
}

export interface Owner {
  readonly namespace: string
  readonly name: string
}

export interface ClusterIpAllocator {
  /** Allocates a free IP. A dry run (`reserve: false`) returns the network address, so that clients cannot rely on it. */
  next(family: IpFamily, owner: Owner, reserve: boolean): Promise<string>
  /** Allocates a specific IP. Throws AddressUnavailable if it is outside every ServiceCIDR or, with `reserve`, already allocated. */
  take(address: string, owner: Owner, reserve: boolean): Promise<void>
  /** Releases an IP if the Service still owns it. */
  release(address: string, owner: Owner): Promise<void>
  /** The families that Services may have, the default one first. */
  readonly families: readonly IpFamily[]
}

const triesMax = 1024
const managedBy = 'ipallocator.k8s.io'

/**
 * Allocates cluster IPs by creating IPAddress objects (KEP-1880), which is safe with concurrent API servers. Dynamic allocation prefers the
 * upper band of a range (KEP-3070).
 */
export function clusterIpAllocator(
  access: ServerAccess,
  options: { /** --service-cluster-ip-range. */ readonly cidrs: readonly string[]; readonly random: Random },
): ClusterIpAllocator {
  const own = options.cidrs.flatMap((text) => parseCidr(text) ?? [])
  const serviceCidrs = access.lister<ServiceCIDR>(resources.serviceCidrs)
  const addresses = access.lister<IPAddress>(resources.ipAddresses)
  const client = access.client.resource<IPAddress>(resources.ipAddresses)

  const rangesOf = (family: IpFamily): Cidr[] => {
    const added = serviceCidrs
      .list()
      .filter(isInService)
      .flatMap((cidr) => cidr.spec?.cidrs ?? [])
      .flatMap((text) => parseCidr(text) ?? [])
    const all = [...own, ...added].filter((range) => range.family === family)
    return all.filter((range, index) => all.findIndex((other) => other.first === range.first && other.last === range.last) === index)
  }
  /** Returns false if the IP is already allocated. */
  const reserveAddress = async (address: string, owner: Owner): Promise<boolean> => {
    try {
      await client.create(ipAddressObject(address, owner))
      return true
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists')) throw error
      return false
    }
  }

  return {
    families: [...new Set(own.map((range) => range.family))],
    async next(family, owner, reserve) {
      const ranges = rangesOf(family)
      const [first] = ranges
      if (!reserve && first) return formatIp({ family, value: first.first })
      for (const range of ranges) {
        let tries = 0
        for (const value of candidates(range, options.random)) {
          if (tries++ > triesMax) break
          const address = formatIp({ family, value })
          if (addresses.get(address)) {
            tries--
            continue
          }
          if (await reserveAddress(address, owner)) return address
        }
      }
      throw new AddressUnavailable('range is full')
    },
    async take(address, owner, reserve) {
      const ip = parseIp(address)
      const range = ip && rangesOf(ip.family).find((candidate) => contains(candidate, ip))
      if (!ip || !range || !usable(range, ip.value)) throw new AddressUnavailable('the provided network does not match the current range')
      if (reserve && !(await reserveAddress(formatIp(ip), owner))) throw new AddressUnavailable('provided IP is already allocated')
    },
    async release(address, owner) {
      const ip = parseIp(address)
      if (!ip) return
      const name = formatIp(ip)
      try {
        const found = await client.get('', name)
        if (isOwner(found, owner)) await client.delete('', name, { preconditions: { uid: found.metadata.uid } })
      } catch (error) {
        if (!hasReason(error, 'NotFound') && !hasReason(error, 'Conflict')) throw error
      }
    },
  }
}

/** A ServiceCIDR without a Ready condition counts as ready, because no controller manager may be running to set one. */
function isInService(cidr: ServiceCIDR): boolean {
  return !cidr.metadata.deletionTimestamp && (findCondition(cidr, 'Ready')?.status ?? 'True') === 'True'
}

function isOwner(address: IPAddress | undefined, owner: Owner): boolean {
  const ref = address?.spec?.parentRef
  return ref?.resource === 'services' && ref.namespace === owner.namespace && ref.name === owner.name
}

export function ipAddressObject(address: string, owner: Owner): IPAddress {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IPAddress',
    metadata: {
      name: address,
      labels: {
        'ipaddress.kubernetes.io/ip-family': ipFamilyOf(address),
        'ipaddress.kubernetes.io/managed-by': managedBy,
      },
    },
    spec: { parentRef: { group: '', resource: 'services', namespace: owner.namespace, name: owner.name } },
  }
}

/** Returns false for the network address and for the IPv4 broadcast address. */
function usable(range: Cidr, value: bigint): boolean {
  return value > range.first && (range.family === 'IPv6' || value < range.last)
}

/** Returns the size of the band for static allocation, which is min(max(16, size/16), 256) (KEP-3070). */
export function staticBandSize(size: bigint): bigint {
  if (size <= 16n) return 0n
  const share = size / 16n
  return share < 16n ? 16n : share > 256n ? 256n : share
}

/** Yields every usable IP in the upper band and then in the lower band. Each band starts at a random offset. */
function* candidates(range: Cidr, random: Random): Generator<bigint> {
  const first = range.first + 1n
  const end = range.family === 'IPv4' ? range.last : range.last + 1n
  const size = end - first
  const band = staticBandSize(size)
  yield* ring(first + band, size - band, random)
  yield* ring(first, band, random)
}

function* ring(first: bigint, size: bigint, random: Random): Generator<bigint> {
  if (size <= 0n) return
  // 2^40 starting points are random enough for the widest IPv6 range.
  const start = (BigInt(Math.floor(random.next() * 2 ** 40)) * size) >> 40n
  for (let at = 0n; at < size; at++) yield first + ((start + at) % size)
}
