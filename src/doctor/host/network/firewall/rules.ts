/** Follows a packet through firewall rules. A rule that is not understood never drops it, and makes a later drop uncertain if it could accept it. */
import { contains, type IpFamily, parseCidr, parseIp } from '../../../../api/ip.js'

export type Ports = readonly [first: number, last: number]

/** One end of a packet, with all the values that it may have. An empty list means that they are unknown. */
export interface Socket {
  readonly addresses: readonly string[]
  readonly ports: Ports
}

export interface Packet {
  readonly family: IpFamily
  readonly hook: 'prerouting' | 'input' | 'forward' | 'output' | 'postrouting'
  readonly protocol: string
  /** "new" for the first packet of a connection, and "established" for the reply. */
  readonly state: 'new' | 'established'
  readonly source: Socket
  readonly destination: Socket
  /** The destination of the connection before kube-proxy translated it. */
  readonly service?: Socket | undefined
  readonly isFromPod: boolean
  readonly inDevices: readonly string[]
  readonly outDevices: readonly string[]
}

/** undefined means that it is unknown whether a packet matches. */
export type Match = boolean | undefined
export type Condition = (packet: Packet) => Match

export interface Rule {
  readonly conditions: readonly Condition[]
  /** "next" continues with the next rule, and "unknown" might accept the packet. */
  readonly action: 'accept' | 'drop' | 'return' | 'next' | 'unknown' | { readonly chain: string; readonly isGoto: boolean }
  /** True if the rule singles out ports or addresses, unlike one that denies everything else. */
  readonly isTargeted: boolean
  /** Names the rule for the user. */
  readonly text: string
  /** The handle of an nftables rule. */
  readonly handle?: number
  readonly deleteScript?: string
}

export interface Chain {
  readonly name: string
  readonly hook?: string | undefined
  readonly priority: number
  readonly rules: readonly Rule[]
  /** Present if the chain's policy drops packets. */
  readonly dropPolicy?: string | undefined
}

export interface Table {
  /** The words that name the table, such as "inet" and "filter". */
  readonly name: readonly string[]
  /** Absent for a table that filters both families. */
  readonly family?: IpFamily | undefined
  /** True for a table of iptables with the nf_tables backend. */
  readonly isAlsoInNft?: boolean
  readonly chains: readonly Chain[]
  /** Returns the script that accepts such packets at the start of a chain. */
  allowScript(chain: string, allowance: Allowance): string
}

/** The packets that a new rule accepts. */
export interface Allowance {
  readonly source?: string | undefined
  readonly destination?: string | undefined
  readonly to?: { readonly protocol: string; readonly port: number } | undefined
  readonly isReply?: true
}

export interface Drop {
  readonly table: Table
  /** The chain at which the packet entered the table. */
  readonly entry: Chain
  /** The chain that has the rule. */
  readonly chain: Chain
  /** Absent if the chain's policy drops the packet. */
  readonly rule?: Rule
  /** The packet as the chain sees it. */
  readonly packet: Packet
  readonly isCertain: boolean
}

/** The kernel rejects deeper jumps, but a bundle can contain anything. */
const jumpsMax = 32
/** The priorities at which netfilter translates addresses (nft(8)). */
const dstnat = -100
const srcnat = 100

/** Returns the drop of each base chain. A packet must pass all chains of its hook, so an accept in one does not override another. */
export function dropsOf(tables: readonly Table[], packet: Packet): readonly Drop[] {
  return tables
    .filter(({ family = packet.family }) => family === packet.family)
    .flatMap((table) =>
      table.chains
        .filter(({ hook, priority }) => hook === packet.hook && (hook !== 'postrouting' || priority < srcnat))
        .flatMap((entry) => dropIn(table, entry, seenBy(entry, packet)) ?? []),
    )
}

function seenBy({ hook, priority }: Chain, packet: Packet): Packet {
  const isEarly = (hook === 'prerouting' || hook === 'output') && priority < dstnat && packet.state === 'new'
  return isEarly && packet.service ? { ...packet, destination: packet.service, outDevices: [] } : packet
}

function dropIn(table: Table, entry: Chain, packet: Packet): Drop | undefined {
  let isCertain = true
  function traverse(chain: Chain, depth: number): Pick<Drop, 'chain' | 'rule'> | 'accept' | 'return' {
    for (const rule of chain.rules) {
      const { action, conditions } = rule
      if (action === 'next' || conditions.some((condition) => condition(packet) === false)) continue
      const outcome = action === 'drop' ? { chain, rule } : typeof action === 'string' ? action : jump(action, depth)
      if (outcome === 'next') continue
      if (outcome !== 'unknown' && conditions.every((condition) => condition(packet))) return outcome
      if (typeof outcome === 'string') isCertain = false
    }
    return 'return'
  }
  function jump({ chain, isGoto }: Exclude<Rule['action'], string>, depth: number): ReturnType<typeof traverse> | 'next' | 'unknown' {
    const target = table.chains.find(({ name }) => name === chain)
    const outcome = target && depth < jumpsMax ? traverse(target, depth + 1) : 'unknown'
    return outcome === 'return' && !isGoto ? 'next' : outcome
  }
  const outcome = traverse(entry, 0)
  if (typeof outcome === 'object') return { table, entry, packet, isCertain, ...outcome }
  return outcome === 'return' && entry.dropPolicy ? { table, entry, packet, isCertain, chain: entry } : undefined
}

export const unknownCondition: Condition = () => undefined

export function negated(condition: Condition): Condition {
  return (packet) => {
    const result = condition(packet)
    return result === undefined ? undefined : !result
  }
}

/** Returns whether one of a rule's alternatives matches. */
export const anyOf = (results: readonly Match[]): Match => results.includes(true) || (results.includes(undefined) ? undefined : false)

const unanimous = (results: readonly Match[]): Match => (results.every((each) => each === results[0]) ? results[0] : undefined)

/** Returns whether the socket's address is in a range, which is an address, a CIDR or "FIRST-LAST". */
export function hasAddress({ addresses }: Socket, range: string): Match {
  const cidr = parseCidr(range)
  const [first, last = first] = range.split('-').map(parseIp)
  return unanimous(
    addresses
      .map(parseIp)
      .map((ip) => ip && (cidr ? contains(cidr, ip) : first && last && ip.value >= first.value && ip.value <= last.value)),
  )
}

export function hasPort({ ports: [low, high] }: Socket, [first = Number.NaN, last = first]: readonly number[]): Match {
  return high < first || low > last ? false : (low >= first && high <= last) || undefined
}

/** iptables ends a prefix of device names with "+", and nftables with "*". */
export function isDevice(devices: readonly string[], pattern: string): Match {
  if (devices.length === 0 && pattern === 'lo') return false
  return unanimous(devices.map((device) => (/[+*]$/.test(pattern) ? device.startsWith(pattern.slice(0, -1)) : device === pattern)))
}

/** Returns whether the connection has a state or status of conntrack. */
export function hasState({ state, service }: Packet, name: string): Match {
  if (name === 'dnat') return service !== undefined
  return ['new', 'established', 'related', 'invalid'].includes(name) ? name === state : undefined
}

/** Returns whether the destination has an address type, such as "local" or "broadcast". */
export function hasDestinationType({ hook }: Packet, type: string): Match {
  if (type !== 'local' && type !== 'unicast') return false
  return hook === 'input' || hook === 'forward' ? (type === 'local') === (hook === 'input') : undefined
}
