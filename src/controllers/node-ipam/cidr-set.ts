/** Allocates pod CIDRs for nodes from one cluster CIDR. */
import { type Cidr, formatIp, parseCidr } from '../../api/ip.js'

/** The maximum number of subnets, enough to split an IPv6 /48 into /64s. */
const networksMax = 1 << 16

export class CidrSet {
  readonly cidr: Cidr
  readonly #maskSize: number
  readonly #shift: bigint
  readonly size: number
  readonly #taken = new Set<number>()
  /** The index at which the next search starts, so that a released subnet is not reused immediately. */
  #next = 0

  constructor(text: string, maskSize: number) {
    const cidr = parseCidr(text)
    if (!cidr) throw new Error(`"${text}" is not a valid CIDR`)
    const bits = cidr.family === 'IPv4' ? 32 : 128
    this.#shift = BigInt(bits - maskSize)
    const count = (cidr.last - cidr.first + 1n) >> this.#shift
    if (maskSize > bits || count < 1n) throw new Error(`invalid node CIDR mask size: /${maskSize} is not a subnet of ${text}`)
    if (count > networksMax)
      throw new Error(`invalid node CIDR mask size: /${maskSize} divides ${text} into more than ${networksMax} subnets`)
    this.cidr = cidr
    this.#maskSize = maskSize
    this.size = Number(count)
  }

  /** Returns the next free subnet, or undefined if there is none. */
  allocate(): string | undefined {
    if (this.#taken.size === this.size) return undefined
    let index = this.#next
    while (this.#taken.has(index)) index = (index + 1) % this.size
    this.#taken.add(index)
    this.#next = (index + 1) % this.size
    const value = this.cidr.first + (BigInt(index) << this.#shift)
    return `${formatIp({ family: this.cidr.family, value })}/${this.#maskSize}`
  }

  /** Marks every subnet that overlaps the CIDR as used. Returns false if it is outside the cluster CIDR. */
  occupy(text: string): boolean {
    const range = this.#indexes(text)
    if (!range) return false
    for (let index = range[0]; index <= range[1]; index++) this.#taken.add(index)
    return true
  }

  release(text: string): void {
    const range = this.#indexes(text)
    if (!range) return
    for (let index = range[0]; index <= range[1]; index++) this.#taken.delete(index)
  }

  #indexes(text: string): [number, number] | undefined {
    const other = parseCidr(text)
    const { family, first, last } = this.cidr
    if (!other || other.family !== family || other.last < first || other.first > last) return undefined
    const from = other.first > first ? other.first : first
    const to = other.last < last ? other.last : last
    return [Number((from - first) >> this.#shift), Number((to - first) >> this.#shift)]
  }
}
