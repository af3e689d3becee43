/** A design in words and tables. */
import type { Design } from '../../design/design.js'
import type { Role } from '../../design/placement.js'
import { etcdNeeds, type MachineSize } from '../../design/sizes.js'
import { waysToApi } from '../../design/endpoint.js'
import { counted } from '../../design/words.js'
import { table } from '../local/output.js'

export function designText(design: Design, { explain = false } = {}): string {
  const { warnings, reasons, alternatives, steps, trial } = design
  return [
    headline(design),
    ...warnings.map((warning) => `WARNING: ${warning}`),
    machineTable(design),
    `Why\n${listed(reasons)}`,
    table([
      ['CONTROL PLANE', 'MACHINES', 'SURVIVES', 'REMARK'],
      ...alternatives.map(({ topology, machines, survives, remark }) => [topology, String(machines), survives, remark]),
    ]),
    [endpointText(design), ...etcdText(design)].join('\n'),
    table([['ON', 'RUN'], ...steps.map(({ on, run }) => [on, run])]),
    `"quorate init" prints the join commands in full. The same shape on this machine, to try it:\n  ${trial}`,
    ...(explain ? explanation(design) : []),
    `More: ${explain ? '' : '--explain (sizes, networks, ports, losses), '}-o config (a file for quorate init), -o json`,
  ].join('\n\n')
}

function headline({ topology, requirements: { workers, zones }, survives }: Design): string {
  const { controlPlanes, etcd } = topology
  const beside = etcd.kind === 'external' ? `, ${counted(etcd.members, 'machine')} of etcd` : ' with etcd'
  const shape = `${counted(controlPlanes, 'control plane')}${beside}, ${workers > 0 ? counted(workers, 'worker') : 'no workers'}`
  const place = zones > 1 ? `, in ${counted(zones, 'zone')}` : ''
  if (survives.machines === 0)
    return `${shape}${place}. No loss is survived: without ${etcd.kind === 'external' ? 'either' : 'cp-1'} there is no API.`
  const machines = survives.machines === 1 ? 'any one machine' : `any ${survives.machines} machines`
  return `${shape}${place}. The API survives the loss of ${machines}${survives.anyZone ? ', and that of any one zone' : ''}.`
}

function machineTable({ machines, topology, sizes, requirements: { zones } }: Design): string {
  const runs: Readonly<Record<Role, string>> = {
    'control plane': topology.etcd.kind === 'stacked' ? 'control plane, etcd' : 'control plane',
    etcd: 'etcd',
    worker: 'pods',
  }
  const size = (role: Role) => sizeText(sizes.find((each) => each.role === role))
  const inZone = (text: string) => (zones > 1 ? [text] : [])
  return table([
    ['MACHINE', ...inZone('ZONE'), 'RUNS', 'BEGIN WITH'],
    ...machines.map(({ names, zone, role }) => [names, ...inZone(zone), runs[role], size(role)]),
  ])
}

function sizeText({ cpus, memoryGb, ssdGb, pods }: Partial<MachineSize> = {}): string {
  return [
    ...(cpus === undefined ? [] : [`${cpus} CPUs`, `${memoryGb} GB`]),
    ...(ssdGb === undefined ? [] : [`SSD of ${ssdGb} GB`]),
    ...(pods === undefined ? [] : [`room for ${counted(pods, 'pod')}`]),
  ].join(', ')
}

function endpointText({ endpoint: { address, host, isPlaceholder, kind }, requirements: { zones } }: Design): string {
  if (kind === 'virtual-ip') return `The control planes hold ${host} by turns: it must be a free address of their network.`
  const target = kind === 'machine' ? 'cp-1' : 'a load balancer before the control planes'
  if (!isPlaceholder) return `${address} must lead to ${target}.`
  const free = kind === 'machine' || zones > 1 ? '' : ', or a free address of their network that they hold by turns'
  return `${address} is a placeholder. Give --endpoint: a name of ${target}${free}.`
}

function etcdText({ topology: { etcd } }: Design): string[] {
  if (etcd.kind === 'stacked') return []
  return ['The addresses of etcd are placeholders. "quorate etcd create" prints how its directories get to their machines.']
}

/** What only those want to see who build it. */
function explanation({ networks, ports, losses, requirements, topology }: Design): string[] {
  const { podCidr, nodeMask, nodesMax, serviceCidr } = networks
  const nodes = requirements.workers + topology.controlPlanes
  return [
    `Sizes\n${listed([
      'CPUs and memory are rules of thumb, from what others took for upstream programs. Begin there, then measure.',
      ...etcdNeeds,
    ])}`,
    `Networks\n${listed([
      `Pods: ${podCidr}, a /${nodeMask} for each node: room for ${counted(nodesMax, 'node')}, ${nodes.toLocaleString('en-US')} are planned.`,
      `Services: ${serviceCidr}. Neither range may be in use where the machines are: it cannot be changed later.`,
    ])}`,
    table([['FROM', 'TO', 'OPEN', 'FOR'], ...ports.map(({ from, to, port, purpose }) => [from, to, port, purpose])]),
    table([['WAY TO THE API', 'NEEDS', 'HOW'], ...waysToApi.map(({ way, needs, how }) => [way, needs, how])]),
    table([['LOST', 'THEN', 'DO'], ...losses.map(({ lost, effect, remedy }) => [lost, effect, remedy])]),
  ]
}

function listed(texts: readonly string[]): string {
  return texts.map((text) => `  - ${text}`).join('\n')
}
