/** Reads the filter chains from the output of `nft --json --terse list ruleset` (libnftables-json(5)). */
import { groupBy } from '../../../../api/lists.js'
import { isRecord } from '../../../../base/record.js'
import { sh } from '../../../../base/shell-word.js'
import { grouped } from '../../../objects/workloads.js'
import { withNetworkBackup } from '../../../checks/scripts.js'
import { policyChain } from './iptables.js'
import {
  type Allowance,
  anyOf,
  type Condition,
  hasAddress,
  hasDestinationType,
  hasPort,
  hasState,
  isDevice,
  type Match,
  negated,
  type Packet,
  type Rule,
  type Table,
  unknownCondition,
} from './rules.js'

interface Place {
  readonly family: string
  readonly table: string
}

interface NftChain extends Place {
  readonly name: string
  readonly hook?: string
  readonly prio?: number
  readonly type?: string
  readonly policy?: string
}

interface NftRule extends Place {
  readonly chain: string
  readonly handle: number
  readonly expr: readonly Statement[]
}

interface NftSet extends Place {
  readonly name: string
  readonly elem?: readonly unknown[]
}

interface Statement {
  readonly match?: { readonly op: string; readonly left: Operand; readonly right: unknown }
  readonly jump?: { readonly target: string }
  readonly goto?: { readonly target: string }
  readonly vmap?: { readonly key: Operand; readonly data: { readonly set?: readonly (readonly [unknown, Statement])[] } }
}

interface Operand {
  readonly payload?: { readonly protocol: string; readonly field: string }
  readonly meta?: { readonly key: string }
  readonly ct?: { readonly key: string; readonly dir?: string }
  readonly fib?: { readonly result: string; readonly flags?: unknown }
}

type Entry = { readonly chain?: NftChain; readonly rule?: NftRule; readonly set?: NftSet }

/** These tables implement Services and NetworkPolicies, which drop packets on purpose. */
const clusterTable = /^(kube-proxy|quorate-network|calico|.*network-policies)$/
const isFirewall = ({ family, table }: Place): boolean => /^(ip6?|inet)$/.test(family) && !clusterTable.test(table)
const entriesIn = (json: string): readonly Entry[] => (JSON.parse(json) as { readonly nftables: readonly Entry[] }).nftables
const keyOf = ({ family, table }: Place, name = ''): string => `${family} ${table} ${name}`

/** The terse listing omits the elements of named sets, of which kube-proxy has many. `listSet` returns the listing of one set. */
export async function parseNftables(
  json: string,
  listSet: (name: readonly string[]) => Promise<string | undefined>,
): Promise<readonly Table[]> {
  const entries = entriesIn(json)
  const named = entries.flatMap(({ set }) => set ?? []).filter(isFirewall)
  const listings = await Promise.all(named.map(({ family, table, name }) => listSet([family, table, name])))
  const sets = listings.flatMap((listing) => (listing ? entriesIn(listing) : [])).flatMap(({ set }) => set ?? [])
  const chains = entries.flatMap(({ chain }) => (chain && isFirewall(chain) && !policyChain.test(chain.name) ? chain : []))
  const allRules = entries.flatMap(({ rule }) => rule ?? [])
  const rules = groupBy(allRules, (rule) => keyOf(rule, rule.chain))
  return grouped(chains, (chain) => keyOf(chain)).map((group): Table => {
    const [{ family, table }] = group
    const ownSets = sets.filter((set) => keyOf(set) === keyOf(group[0]))
    return {
      name: [family, table],
      family: family === 'inet' ? undefined : family === 'ip' ? 'IPv4' : 'IPv6',
      chains: group.map((chain) => ({
        name: chain.name,
        hook: chain.type === 'nat' ? undefined : chain.hook,
        priority: chain.prio ?? 0,
        dropPolicy: chain.policy === 'drop' ? `the drop policy of nftables chain ${keyOf(chain, chain.name)}` : undefined,
        rules: (rules.get(keyOf(chain, chain.name)) ?? []).flatMap((rule) => rulesOf(rule, ownSets)),
      })),
      allowScript: (chain, allowance) => sh`nft insert rule ${family} ${table} ${chain} ${wordsOf(allowance)} accept`,
    }
  })
}

function wordsOf({ source, destination, to, isReply }: Allowance): readonly string[] {
  const header = (source ?? destination)?.includes(':') ? 'ip6' : 'ip'
  return [
    source ? [header, 'saddr', source] : [],
    destination ? [header, 'daddr', destination] : [],
    to ? [to.protocol, 'dport', `${to.port}`] : [],
    isReply ? ['ct', 'state', 'established,related'] : [],
  ].flat()
}

const passiveStatements = ['match', 'counter', 'log', 'mangle', 'notrack']

/** A verdict map becomes one rule for each of its entries. */
function rulesOf({ family, table, chain, handle, expr }: NftRule, sets: readonly NftSet[]): readonly Rule[] {
  const conditions = expr.flatMap((statement, at) => {
    if (statement.match) return conditionOf(statement.match, sets)
    // Limits, meters and extensions let only some packets reach the verdict.
    return at < expr.length - 1 && actionOf(statement) !== 'next' ? unknownCondition : []
  })
  const matches = expr.flatMap(({ match }) => match ?? [])
  const shared = {
    handle,
    text: `rule ${handle} of nftables chain ${family} ${table} ${chain}`,
    isTargeted: matches.every(({ op }) => op !== '!=') && matches.some(({ left }) => /(addr|port|proto-dst)$/.test(fieldOf(left))),
  }
  const last = expr.at(-1) ?? {}
  const { key, data } = last.vmap ?? {}
  const deleteScript = withNetworkBackup('nftables', sh`nft delete rule ${family} ${table} ${chain} handle ${handle}`)
  if (!key || !data?.set) return [{ ...shared, conditions, action: actionOf(last), deleteScript }]
  return data.set.map(([right, verdict]) => ({
    ...shared,
    conditions: [...conditions, conditionOf({ op: '==', left: key, right }, sets)],
    action: actionOf(verdict),
  }))
}

function actionOf(statement: Statement): Rule['action'] {
  const target = statement.jump ?? statement.goto
  if (target) return { chain: target.target, isGoto: statement.goto !== undefined }
  if ('drop' in statement || 'reject' in statement) return 'drop'
  if ('accept' in statement) return 'accept'
  if ('return' in statement) return 'return'
  return passiveStatements.some((key) => key in statement) ? 'next' : 'unknown'
}

function fieldOf({ payload, meta, ct, fib }: Operand): string {
  if (ct) return ['ct', ct.dir ?? [], ct.key].flat().join(' ')
  return fib ? `fib ${fib.flags} ${fib.result}` : (payload?.field ?? meta?.key ?? '')
}

function conditionOf({ op, left, right }: NonNullable<Statement['match']>, sets: readonly NftSet[]): Condition {
  const set = sets.find(({ name }) => right === `@${name}`)
  const values = set ? (set.elem ?? []) : [isRecord(right) && right.set ? right.set : right].flat()
  const isKnown = ['==', '!=', 'in'].includes(op) && (set || !`${right}`.startsWith('@'))
  const isEqual: Condition = isKnown ? (packet) => anyOf(values.map((value) => hasValue(packet, fieldOf(left), value))) : unknownCondition
  const condition = op === '!=' ? negated(isEqual) : isEqual
  const header = left.payload?.protocol
  // A match on a header field implies the header's protocol, even when it is negated.
  return (packet) => (header && ![ipHeaderOf(packet), 'th', packet.protocol].includes(header) ? false : condition(packet))
}

const ipHeaderOf = ({ family }: Packet): string => (family === 'IPv4' ? 'ip' : 'ip6')
/** nft prints numbers on a host without /etc/protocols. */
const protocolNumbers: Readonly<Record<string, number>> = { tcp: 6, udp: 17, sctp: 132 }

interface Compound {
  readonly prefix?: { readonly addr: string; readonly len: number }
  readonly range?: readonly unknown[]
  /** An element with a timeout, a counter or a comment. */
  readonly elem?: { readonly val: unknown }
}

function hasValue(packet: Packet, field: string, value: unknown): Match {
  const { prefix, range = [value], elem } = (isRecord(value) ? value : {}) as Compound
  if (elem) return hasValue(packet, field, elem.val)
  const { source, destination, protocol, state } = packet
  const original = packet.service ?? (state === 'new' ? destination : source)
  const socket = field.startsWith('ct ') ? original : field.startsWith('s') ? source : destination
  switch (field) {
    case 'saddr':
    case 'daddr':
    case 'ct original ip daddr':
      return hasAddress(socket, prefix ? `${prefix.addr}/${prefix.len}` : range.join('-'))
    case 'sport':
    case 'dport':
    case 'ct original proto-dst':
      return hasPort(socket, range.map(Number))
    case 'protocol':
    case 'nexthdr':
    case 'l4proto':
      return value === protocol || value === protocolNumbers[protocol] || value === ipHeaderOf(packet)
    case 'nfproto':
      return value === packet.family.toLowerCase()
    case 'iif':
    case 'iifname':
      return isDevice(packet.inDevices, `${value}`)
    case 'oif':
    case 'oifname':
      return isDevice(packet.outDevices, `${value}`)
    case 'ct state':
    case 'ct status':
      return hasState(packet, `${value}`)
    case 'fib daddr type':
      return hasDestinationType(packet, `${value}`)
    case 'flags':
      return (value === 'syn' && state === 'new') || undefined
    default:
      return undefined
  }
}
