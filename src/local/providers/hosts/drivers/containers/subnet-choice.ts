/** Chooses the /24 of a lab. Pure. */
import { type Cidr, formatIp, overlap, parseCidr } from '../../../../../api/ip.js'
import { QuorateError } from '../../../../../base/errors.js'

export interface UsedRange {
  readonly cidr: string
  /** Completes the sentence "It overlaps…". */
  readonly user: string
}

/** Returns a subnet for a network of the lab's own. The search starts at `seed`, so that concurrent commands choose differently. */
export function ownSubnet(wanted: string | undefined, used: readonly UsedRange[], seed: number): string {
  const candidates = wanted ? [wanted] : rotated(slicesOf('10.89.0.0/16'), seed)
  return firstFree(candidates, used, 'Specify a free private /24 with --subnet, such as --subnet 192.168.189.0/24.')
}

/** Returns a /16 for a new network named "kind", if possible from the range that Docker would use. */
export function kindRange(used: readonly UsedRange[]): string {
  const candidates = [...Array.from({ length: 14 }, (_, at) => `172.${18 + at}.0.0/16`), '10.90.0.0/16']
  return firstFree(candidates, used, 'Remove a network that you no longer need, or create a network named "kind" with a free /16.')
}

/** Throws QuorateError if pods or Services would have addresses of the network "kind". The nodes have a route to all of it. */
export function checkKindRange(range: string, inCluster: readonly UsedRange[]): void {
  firstFree(
    [range],
    inCluster,
    'The network "kind" has this subnet. Specify another podSubnet or serviceSubnet, or remove that network when nothing uses it.',
  )
}

/** Returns a part of a shared network. The engine assigns addresses from the start, and guides for MetalLB use the last /24. */
export function sharedSubnet(range: string, used: readonly UsedRange[], seed: number): string {
  const slices = slicesOf(range)
  const candidates = rotated(slices.slice(slices.length / 2, -1), seed)
  const remedy = 'Remove the network "kind" when nothing uses it. The next cluster creates a larger one.'
  if (candidates.length === 0) throw new QuorateError('SubnetBusy', `the network "kind" (${range}) is smaller than a /22`, { remedy })
  return firstFree(candidates, used, remedy)
}

export function overlaps(first: string, second: string): boolean {
  const [a, b] = [parseCidr(first), parseCidr(second)]
  return a !== undefined && b !== undefined && overlap(a, b)
}

function firstFree(candidates: readonly string[], used: readonly UsedRange[], remedy: string): string {
  const conflictOf = (candidate: string): UsedRange | undefined => used.find(({ cidr }) => overlaps(cidr, candidate))
  const free = candidates.find((candidate) => !conflictOf(candidate))
  if (free) return free
  const [first = ''] = candidates
  const { user, cidr } = conflictOf(first) as UsedRange
  const others = candidates.length > 1 ? ', and all the alternatives are in use too' : ''
  throw new QuorateError('SubnetBusy', `cannot use the subnet ${first}: it overlaps ${user} (${cidr})${others}`, { remedy })
}

/** Returns up to 256 of the /24 subnets in an IPv4 range. */
function slicesOf(range: string): string[] {
  const { first, prefix } = parseCidr(range) as Cidr
  const length = Math.min(256, Math.floor(2 ** (24 - prefix)))
  return Array.from({ length }, (_, at) => `${formatIp({ family: 'IPv4', value: first + BigInt(at * 256) })}/24`)
}

function rotated(items: readonly string[], by: number): string[] {
  return [...items.slice(by % items.length), ...items.slice(0, by % items.length)]
}
