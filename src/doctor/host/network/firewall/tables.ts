/** Lists the firewall rules of a host. ufw and firewalld write theirs to iptables or nftables. */
import { clipped } from '../../../objects/text.js'
import { ifReadable, readEach, type VisibleHost } from '../../per-host.js'
import { failedRead, type HostView, unreadable } from '../../view.js'
import { parseIptables } from './iptables.js'
import { parseNftables } from './nftables.js'
import type { Drop, Table } from './rules.js'

/** Returns the tables that could be read, and the errors of the others. */
export async function tablesOf(
  { node, view }: VisibleHost,
  hasIpv6: boolean,
): Promise<{ tables: readonly Table[]; errors: readonly Error[] }> {
  const failure = (why: string) => `cannot list the firewall rules of ${node}: ${clipped(why)}`
  async function list(...argv: readonly string[]) {
    const result = await view.run(argv)
    if (result.code === 0) return result
    // A kernel can lack either backend, and iptables cannot show a table to which nft has added rules.
    if (result.code === 127 || /not supported|incompatible/.test(result.stderr)) return undefined
    throw (/permi/i.test(result.stderr) ? unreadable : failedRead)(failure(result.stderr))
  }
  async function iptables(program: string): Promise<readonly Table[] | undefined> {
    // The filter table is much smaller than the whole listing, and is all that the bundles of earlier releases have.
    const saved = (await ifReadable(list(`${program}-save`))) ?? (await list(`${program}-save`, '-t', 'filter'))
    const legacy = saved?.stderr.includes(`${program}-legacy tables present`) ? await iptables(`${program}-legacy`) : undefined
    return saved && [...parseIptables(saved.stdout, program), ...(legacy ?? [])]
  }
  async function nftables(): Promise<readonly Table[] | undefined> {
    const listed = await list('nft', '--json', '--terse', 'list', 'ruleset')
    return listed && parseNftables(listed.stdout, async (name) => (await ifReadable(list('nft', '--json', 'list', 'set', ...name)))?.stdout)
  }
  const { values, errors } = await readEach([iptables('iptables'), ...(hasIpv6 ? [iptables('ip6tables')] : []), nftables()])
  if (errors.length === 0 && !values.some(Boolean)) throw unreadable(failure('iptables and nft are not installed'))
  const tables = values.flatMap((each) => each ?? [])
  return { tables: tables.map((table) => withoutCopies(table, tables)), errors }
}

/** Drops the chains of iptables-nft from the listing of nft, which cannot show their extensions. */
function withoutCopies(table: Table, all: readonly Table[]): Table {
  const original = all.find(({ isAlsoInNft, family, name }) => isAlsoInNft && family === table.family && name[0] === table.name[1])
  return { ...table, chains: table.chains.filter(({ name }) => !original?.chains.some((chain) => chain.name === name)) }
}

/** Returns an nftables rule as nft prints it, without its counter and its free text. */
export async function ruleSource(view: HostView, { table, chain, rule }: Drop): Promise<string | undefined> {
  if (rule?.handle === undefined) return undefined
  const listed = await ifReadable(view.run(['nft', '--handle', '--stateless', 'list', 'chain', ...table.name, chain.name]))
  const line = listed?.stdout.split('\n').findLast((each) => each.endsWith(` # handle ${rule.handle}`))
  return line && clipped(line.replace(/ (?:comment|prefix) "[^"]*"|\bcounter | # handle \d+$/g, '').trim())
}
