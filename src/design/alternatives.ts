/** Lists the alternative topologies and explains why each was not chosen. */
import { quorumOf } from '../base/quorum.js'
import type { Requirements } from './requirements.js'
import {
  machineCount,
  stackedWorkersMax,
  survivalText,
  toleratedHostFailures,
  survivesAnyZone,
  type Topology,
  topologyOf,
  topologyText,
} from './topology.js'
import { counted } from '../base/counted.js'

export interface Alternative {
  readonly topology: string
  /** The number of hosts, excluding workers. */
  readonly machines: number
  readonly survives: string
  readonly remark: string
  readonly isChosen: boolean
}

const usual: readonly Topology[] = [topologyOf(1, 'stacked'), topologyOf(3, 'stacked'), topologyOf(4, 'stacked'), topologyOf(5, 'stacked')]

export function alternativesTo(chosen: Topology, { survive, zones }: Pick<Requirements, 'survive' | 'zones'>): Alternative[] {
  const beside = topologyOf(Math.max(3, chosen.etcd.members), 'external')
  const all = [...usual, beside]
  const isChosen = (topology: Topology) => topologyText(topology) === topologyText(chosen)
  if (!all.some(isChosen)) all.push(chosen)
  return all.map((topology) => ({
    topology: topologyText(topology),
    machines: machineCount(topology),
    survives: survivalText(topology, zones),
    remark: isChosen(topology) ? 'recommended' : remarkOn(topology, chosen, { survive, zones }),
    isChosen: isChosen(topology),
  }))
}

function remarkOn(topology: Topology, chosen: Topology, requirements: Pick<Requirements, 'survive' | 'zones'>): string {
  const { members, kind } = topology.etcd
  if (members % 2 === 0) return `tolerates no more failures than ${members - 1} members, because quorum is ${quorumOf(members)}`
  if (!meets(topology, requirements)) return `does not meet --survive ${requirements.survive}`
  const more = machineCount(topology) - machineCount(chosen)
  if (kind === 'stacked' && more < 0)
    return `${counted(-more, 'fewer host')}, but etcd shares disk and CPU with the API server (up to ${counted(stackedWorkersMax, 'worker')})`
  if (kind === 'external') return `${counted(more, 'more host')}, useful if etcd needs dedicated disks or a separate team`
  return `exceeds the requirement, and each write waits for ${quorumOf(members)} disks`
}

function meets(topology: Topology, { survive, zones }: Pick<Requirements, 'survive' | 'zones'>): boolean {
  if (survive === 'zone') return survivesAnyZone(topology, zones)
  return toleratedHostFailures(topology) >= { none: 0, machine: 1, 'two-machines': 2 }[survive]
}
