/** Chooses and checks the /24 of a lab. Pure. */
import { overlap, parseCidr } from '../../../../../api/ip.js'
import { QuorateError } from '../../../../../base/errors.js'

export interface UsedRange {
  readonly cidr: string
  /** Completes the sentence "It overlaps…". */
  readonly user: string
}

/** RFC 2544 reserves 198.18.0.0/15 for tests, so it hides no real destination from the hosts. Proxies use its start, and OrbStack its end. */
export const internalPrefix = '198.19'
const internalSubnets = 128

/**
 * Returns a subnet that only the lab's own containers know, so it needs neither a route on the engine's machine nor room in the engine's
 * network. The search starts at `seed`, so that concurrent commands choose differently.
 */
export function internalSubnet(used: readonly UsedRange[], seed: number): string {
  const candidates = Array.from({ length: internalSubnets }, (_, at) => `${internalPrefix}.${(seed + at) % internalSubnets}.0/24`)
  const free = candidates.find((candidate) => !conflictOf(candidate, used))
  if (free) return free
  const { user, cidr } = conflictOf(candidates[0] as string, used) as UsedRange
  throw new QuorateError('SubnetBusy', `no subnet of ${internalPrefix}.0.0/17 is free for the hosts: it overlaps ${user} (${cidr})`, {
    remedy: 'Change that range or delete a cluster. With `quorate up`, you can also specify a free private /24 with --subnet.',
  })
}

export function isInternal(subnet: string): boolean {
  return overlaps(subnet, `${internalPrefix}.0.0/17`)
}

/** Throws QuorateError if the subnet overlaps a used range. */
export function checkFree(subnet: string, used: readonly UsedRange[], remedy: string): void {
  const conflict = conflictOf(subnet, used)
  if (conflict)
    throw new QuorateError('SubnetBusy', `cannot use the subnet ${subnet}: it overlaps ${conflict.user} (${conflict.cidr})`, { remedy })
}

export function conflictOf(subnet: string, used: readonly UsedRange[]): UsedRange | undefined {
  return used.find(({ cidr }) => overlaps(cidr, subnet))
}

export function overlaps(first: string, second: string): boolean {
  const [a, b] = [parseCidr(first), parseCidr(second)]
  return a !== undefined && b !== undefined && overlap(a, b)
}

/** Returns the first /24 of an IPv4 range, or undefined if the range is smaller. */
export function firstSlice(range: string): string | undefined {
  const [address, length] = range.split('/')
  return Number(length) <= 24 ? `${address}/24` : undefined
}

export function ranges(cidrs: readonly string[], user: string): UsedRange[] {
  return cidrs.map((cidr) => ({ cidr, user }))
}
