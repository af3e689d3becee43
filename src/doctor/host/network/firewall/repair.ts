/** Suggests the smallest change that opens blocked paths, with the program that manages the rules. It never changes a policy. */
import { sh } from '../../../../base/shell-word.js'
import { podCidrOf } from '../node-context.js'
import type { Layout } from './layout.js'
import type { End, Path } from './path.js'
import type { Allowance, Drop } from './rules.js'

export interface Block {
  readonly path: Path
  readonly drop: Drop
}

/** Returns the program that wrote the rule or policy, if it is a known front end. */
export function managerOf({ table, chain, rule }: Drop): 'ufw' | 'firewalld' | undefined {
  const has = (name: string) => table.chains.some((each) => each.name === name)
  if (table.name.includes('firewalld') || (has('INPUT_ZONES') && (!chain.hook || !rule?.isTargeted))) return 'firewalld'
  return (rule ? /^ufw6?-(?!before)/.test(chain.name) : has('ufw-user-input') || has('ufw6-user-input')) ? 'ufw' : undefined
}

/** Returns the advice for the paths that one rule or policy blocks. */
export function repairOf(layout: Layout, blocks: readonly [Block, ...Block[]]): { remedy: string; scripts: readonly string[] } {
  const [{ drop }] = blocks
  const { rule, chain } = drop
  const manager = managerOf(drop)
  const persist = " Make the same change in the firewall's saved configuration."
  // Deleting a catch-all rule, or the rule that ends an allowlist, would let everyone in.
  const endsAllowlist = chain.rules.some(({ action, isTargeted }) => action === 'accept' && isTargeted)
  if (!manager && rule?.isTargeted && rule.deleteScript && !endsAllowlist)
    return { remedy: `Delete the rule.${persist}`, scripts: [rule.deleteScript] }
  const scripts = blocks.flatMap((block) => allowancesOf(layout, block).map((allowance) => scriptFor(block.drop, allowance)))
  return { remedy: `Accept that traffic from the addresses that need it.${manager ? '' : persist}`, scripts: [...new Set(scripts)] }
}

/** In a larger cluster, a rule for the subnet replaces the rules for its nodes. */
const listedNodesMax = 10

/** Returns none for a client whose address is unknown, because the rule would open the port to everyone. */
function allowancesOf({ here, stations, podSubnet }: Layout, { path, drop: { packet } }: Block): readonly Allowance[] {
  if (packet.state === 'established') return [{ isReply: true }]
  const rangesOf = ({ node, isPod, addresses }: End) => {
    const object = stations.find((each) => each.node === node)?.object
    const podRange = isPod && (podSubnet ?? (object && podCidrOf(object)))
    if (podRange) return [podRange]
    return addresses.slice(0, path.service ? undefined : 1).map((address) => {
      const route = here.routeTo(address)
      return stations.length > listedNodesMax && route?.prefsrc && !route.gateway && route.dst !== 'default' ? route.dst : address
    })
  }
  const isForwardedPod = packet.hook === 'forward' && path.from.isPod
  const to =
    path.port === undefined || (isForwardedPod && path.to.isPod)
      ? undefined
      : { protocol: packet.protocol, port: packet.destination.ports[0] }
  const destinations = rangesOf(packet.destination)
  if (packet.hook === 'output') return destinations.map((destination) => ({ destination, to }))
  return rangesOf(path.from).map((source) => ({ source, destination: packet.hook === 'input' ? undefined : destinations[0], to }))
}

function scriptFor(drop: Drop, allowance: Allowance): string {
  const manager = allowance.isReply ? undefined : managerOf(drop)
  if (manager === 'ufw') return ufwScript(drop, allowance)
  const option = manager && firewalldOption(drop, allowance)
  // Add the rule twice, because a reload would remove the rules that exist only at run time.
  return option ? `firewall-cmd ${option} && firewall-cmd --permanent ${option}` : drop.table.allowScript(drop.entry.name, allowance)
}

function ufwScript({ packet: { hook } }: Drop, { source = 'any', destination = 'any', to }: Allowance): string {
  const verb = hook === 'forward' ? 'route prepend allow' : `prepend allow ${hook === 'input' ? 'in' : 'out'}`
  return `ufw ${verb} ${sh`from ${source} to ${destination}`}${to ? sh` port ${to.port} proto ${to.protocol}` : ''}`
}

function firewalldOption({ packet, chain }: Drop, { source, to }: Allowance): string | undefined {
  if (packet.hook === 'forward' && packet.isFromPod) return sh`--zone=trusted --add-source=${source}`
  if (packet.hook !== 'input' || !to) return undefined
  const zone = /^(?:filter_)?IN_(?!policy_)(.+?)(?:_(?:pre|deny|post))?$/.exec(chain.name)?.[1]
  const rule = `rule priority=-32768 family=${packet.family.toLowerCase()} source address=${source} port port=${to.port} protocol=${to.protocol} accept`
  return (zone ? sh`--zone=${zone} ` : '') + sh`--add-rich-rule ${rule}`
}
