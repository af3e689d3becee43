/** Reads the IPv4 filter chains from the output of `nft --json list ruleset` (libnftables-json(5)). */
import { isRecord } from '../../../base/record.js'
import { sh } from '../../../base/shell-word.js'
import { grouped } from '../../workloads.js'
import { withNetworkBackup } from '../scripts.js'
import {
  type Allowance,
  type Condition,
  isDevice,
  isInRange,
  negated,
  type Packet,
  type Rule,
  type Table,
  unknownCondition,
} from './firewall-rules.js'

interface Place {
  readonly family: string
  readonly table: string
}

interface NftChain extends Place {
  readonly name: string
  readonly hook?: string
  readonly type?: string
  readonly policy?: string
}

interface NftRule extends Place {
  readonly chain: string
  readonly handle: number
  readonly expr: readonly Statement[]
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
  readonly ct?: { readonly key: string }
}

/** These tables implement Services and NetworkPolicies, which drop packets on purpose. */
const clusterTables = ['kube-proxy', 'quorate-network', 'calico']

export function parseNftables(json: string): readonly Table[] {
  const { nftables } = JSON.parse(json) as { readonly nftables: readonly { readonly chain?: NftChain; readonly rule?: NftRule }[] }
  const chains = nftables
    .flatMap(({ chain }) => chain ?? [])
    .filter(({ family, table }) => /^(ip|inet)$/.test(family) && !clusterTables.includes(table))
  const keyOf = ({ family, table }: Place, chain = '') => `${family} ${table} ${chain}`
  const rules = new Map(
    grouped(
      nftables.flatMap(({ rule }) => rule ?? []),
      (rule) => keyOf(rule, rule.chain),
    ).map((group) => [keyOf(group[0], group[0].chain), group]),
  )
  return grouped(chains, (chain) => keyOf(chain)).map((group) => ({
    chains: group.map((chain) => ({
      name: chain.name,
      hook: chain.type === 'filter' ? chain.hook : undefined,
      dropPolicy: chain.policy === 'drop' ? `the drop policy of nftables chain ${keyOf(chain, chain.name)}` : undefined,
      rules: (rules.get(keyOf(chain, chain.name)) ?? []).flatMap(rulesOf),
    })),
    allowScript: (chain, match) => sh`nft insert rule ${group[0].family} ${group[0].table} ${chain} ${wordsOf(match)} accept`,
  }))
}

function wordsOf(match: Allowance): readonly string[] {
  if ('port' in match) return [match.protocol, 'dport', `${match.port}`]
  return 'source' in match ? ['ip', 'saddr', match.source] : ['ip', 'daddr', match.destination]
}

/** A verdict map becomes one rule for each of its entries. */
function rulesOf({ family, table, chain, handle, expr }: NftRule): readonly Rule[] {
  const conditions = expr.flatMap((statement) => {
    if (statement.match) return conditionOf(statement.match)
    return ['xt', 'limit', 'quota'].some((key) => key in statement) ? unknownCondition : []
  })
  const names = {
    text: `rule ${handle} of nftables chain ${family} ${table} ${chain}`,
    deleteScript: withNetworkBackup('nftables', sh`nft delete rule ${family} ${table} ${chain} handle ${handle}`),
  }
  const last = expr.at(-1) ?? {}
  const { key, data } = last.vmap ?? {}
  if (!key || !data?.set) return [{ ...names, conditions, action: actionOf(last) }]
  return data.set.map(([right, verdict]) => ({
    ...names,
    conditions: [...conditions, conditionOf({ op: '==', left: key, right })],
    action: actionOf(verdict),
  }))
}

function actionOf(statement: Statement): Rule['action'] {
  const target = statement.jump ?? statement.goto
  if (target) return { chain: target.target, isGoto: statement.goto !== undefined }
  if ('drop' in statement || 'reject' in statement) return 'drop'
  if ('accept' in statement) return 'accept'
  if ('return' in statement) return 'return'
  return ['match', 'counter', 'log', 'mangle'].some((key) => key in statement) ? 'next' : 'unknown'
}

function conditionOf({ op, left: { payload, meta, ct }, right }: NonNullable<Statement['match']>): Condition {
  if (!['==', '!=', 'in'].includes(op)) return unknownCondition
  const field = payload?.field ?? meta?.key ?? (ct && `ct ${ct.key}`)
  const values = [isRecord(right) && right.set ? right.set : right].flat()
  const isEqual: Condition = (packet) => {
    // "@name" refers to a set whose elements the terse listing omits.
    const results = values.map((value) => (`${value}`.startsWith('@') ? undefined : matches(packet, field, value)))
    return results.includes(true) || (results.includes(undefined) ? undefined : false)
  }
  const condition = op === '!=' ? negated(isEqual) : isEqual
  // A match on a header field implies the header's protocol, even when it is negated.
  return (packet) => (payload?.protocol && !['ip', 'th', packet.protocol].includes(payload.protocol) ? false : condition(packet))
}

function matches(packet: Packet, field: string | undefined, value: unknown): boolean | undefined {
  const { prefix, range } = (isRecord(value) ? value : {}) as { prefix?: { addr: string; len: number }; range?: [number, number] }
  switch (field) {
    case 'saddr':
    case 'daddr':
      return isInRange(field === 'saddr' ? packet.source : packet.destination, prefix ? `${prefix.addr}/${prefix.len}` : `${value}`)
    case 'dport':
      return packet.port === undefined ? undefined : range ? packet.port >= range[0] && packet.port <= range[1] : packet.port === value
    case 'protocol':
    case 'l4proto':
      return value === packet.protocol || value === 'ip'
    case 'nfproto':
      return value === 'ipv4'
    case 'iif':
    case 'iifname':
      return isDevice(packet.inDevice, `${value}`)
    case 'oif':
    case 'oifname':
      return isDevice(packet.outDevice, `${value}`)
    case 'ct state':
      return value === 'new'
    default:
      return undefined
  }
}
