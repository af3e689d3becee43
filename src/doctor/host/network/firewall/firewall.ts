/** Follows each path that the cluster needs through the firewall of each host, and reports the rules that drop it. */
import { type Check, type Finding, withReason } from '../../../findings/check.js'
import { subjectText } from '../../../objects/subject.js'
import { distinctBy, grouped } from '../../../objects/workloads.js'
import type { Hosts } from '../../host.js'
import { allFindings, isVisible, unlessPartial } from '../../per-host.js'
import { addressOf } from '../node-context.js'
import { readObjects } from './objects.js'
import { packetsOf } from './packets.js'
import type { Layout } from './layout.js'
import type { End } from './path.js'
import { pathsThrough } from './paths.js'
import { type Block, managerOf, repairOf } from './repair.js'
import { type Drop, dropsOf } from './rules.js'
import { inspectStation, remoteStation } from './stations.js'
import { ruleSource, tablesOf } from './tables.js'

const evidenceMax = 8

export const firewall: Check<Hosts> = {
  id: 'host-firewall',
  area: 'network',
  title: 'firewall rules that drop traffic to the API server, etcd, kubelets, webhooks, pods, DNS or NodePorts',
  explanation: {
    reads: 'The firewall rules, routes, manifests and kubeconfigs of each host, and the nodes, Services and webhooks.',
    manually:
      'On both hosts of a failing connection, look for a rule or policy that drops or rejects its port, its addresses or its replies.',
    commands: ['iptables-save', 'nft list ruleset'],
  },
  async run(hosts) {
    const visible = hosts.hosts.filter(isVisible).filter(({ view }) => view.canRun)
    if (visible.length === 0) return []
    const objects = await readObjects(hosts.api)
    const inspected = await Promise.all(visible.map((host) => inspectStation(host, objects.nodes)))
    const others = objects.nodes.filter((node) => !inspected.some(({ object }) => object === node))
    const stations = [...inspected, ...others.map((node) => remoteStation(addressOf(node), node))]
    return allFindings(
      inspected.map((here) => inspect({ ...objects, here, stations, hosts })),
      objects.errors,
    )
  },
}

async function inspect(layout: Layout): Promise<readonly Finding[]> {
  const paths = await pathsThrough(layout)
  if (paths.length === 0) return []
  const { tables, errors } = await tablesOf(
    layout.here,
    paths.some(({ to }) => to.addresses[0]?.includes(':')),
  )
  const blocks = paths.flatMap((path) => {
    const drops = packetsOf(path, layout.here).flatMap((packet) => dropsOf(tables, packet))
    const drop = drops.find(({ isCertain }) => isCertain) ?? drops.find(({ rule }) => rule?.isTargeted)
    if (!drop) return []
    // A rule that drops the requests can also drop the replies, and the repair must then accept both.
    const reply = drops.find((each) => each.isCertain && each.packet.state !== drop.packet.state && culpritOf(each) === culpritOf(drop))
    return [{ path, drop }, ...(reply ? [{ path, drop: reply }] : [])]
  })
  const failuresFirst = blocks.toSorted((a, b) => Number(isFailure(b)) - Number(isFailure(a)))
  return unlessPartial(
    await Promise.all(grouped(failuresFirst, ({ drop }) => culpritOf(drop)).map((group) => findingOf(layout, group))),
    errors,
  )
}

/** Returns whether a block is reported even without a symptom. */
const isFailure = ({ path: { need = 'always' }, drop }: Block): boolean =>
  drop.isCertain && (need === 'always' || (need === 'optional' && drop.rule?.isTargeted === true))

const culpritOf = ({ rule, chain }: Drop): string => rule?.text ?? chain.dropPolicy ?? ''
const trafficText = ({ path, drop }: Block): string => `${drop.packet.state === 'new' ? '' : 'the replies to '}${path.name}`
const endText = ({ addresses: [address = 'any address'], node }: End): string => (node ? `${address} on ${node}` : address)

async function findingOf(layout: Layout, blocks: readonly [Block, ...Block[]]): Promise<Finding> {
  const { node, view } = layout.here
  const [first, ...others] = blocks
  const { drop } = first
  const [manager, source] = [managerOf(drop), await ruleSource(view, drop)]
  // An optional path that is closed by default stays closed.
  const { remedy, scripts } = repairOf(layout, [first, ...others.filter((each) => each.path.need !== 'optional' || isFailure(each))])
  const lines = grouped(blocks, trafficText).map(
    ([block]) =>
      `chain ${block.drop.entry.name} does not accept ${trafficText(block)}, such as from ${endText(block.path.from)} to ${endText(block.path.to)}`,
  )
  const affected = blocks.flatMap(({ path }) => path.about)
  const culprit = `${culpritOf(drop)}${source ? ` (${source})` : ''}${manager ? `, which ${manager} manages` : ''}`
  return {
    ...withReason(`the firewall on ${node} drops ${trafficText(first)}`, culprit),
    about: distinctBy(affected, subjectText),
    evidence: [
      ...lines.slice(0, evidenceMax),
      ...(lines.length > evidenceMax ? [`and ${lines.length - evidenceMax} more`] : []),
      ...(drop.isCertain ? [] : ['an earlier rule, which the doctor cannot evaluate, may accept this traffic']),
    ],
    remedy,
    commands: scripts.map(view.command),
    ...(isFailure(first) ? { isClusterWide: true } : { isLatent: true }),
    ...(drop.isCertain ? {} : { confidence: 'likely', symptom: 'setting' }),
  }
}
