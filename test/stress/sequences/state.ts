/** The state of a cluster between two steps. */
import type { Power } from '../../../src/local/providers/hosts/driver.js'
import type { ClusterStatus } from '../../../src/local/status/status.js'

export interface State {
  readonly nodes: readonly string[]
  readonly controlPlanes: readonly string[]
  /** The nodes or processes that should run etcd, whether or not etcd lists them. */
  readonly members: readonly string[]
  /** The members that answered a linearizable read, which proves that they had every earlier write. */
  readonly synced: readonly string[]
  /** The members that still belong to a cluster that a restore or recovery has replaced. */
  readonly replaced: readonly string[]
  /** The client URL of a healthy member of the current cluster. */
  readonly endpoint: string | undefined
  /** The power of each node and process. */
  readonly power: Readonly<Record<string, Power>>
  readonly isolated: readonly string[]
  /** The Node objects that have no node. */
  readonly leftovers: readonly string[]
  /** The reasons why the cluster has not converged. */
  readonly problems: readonly string[]
}

export type Report = Pick<ClusterStatus, 'apiAnswers' | 'nodes' | 'otherNodes' | 'processes' | 'components' | 'store'>

const names = (items: readonly { readonly name: string }[]): string[] => items.map(({ name }) => name)

export function stateOf({ apiAnswers, nodes, otherNodes = [], processes, components, store }: Report, synced: readonly string[]): State {
  const controlPlanes = names(nodes.filter(({ role }) => role === 'control-plane'))
  const members = store.kind === 'external' ? names([...processes, ...nodes]).filter((name) => name.startsWith('etcd-')) : controlPlanes
  const kubelets = nodes.filter(({ role }) => role !== 'etcd')
  const power: Record<string, Power> = {}
  for (const { name, pid } of processes) power[name] = pid === undefined ? 'off' : 'on'
  for (const { name, machine } of nodes) power[name] = machine
  for (const { name, paused } of [...processes, ...nodes]) if (paused) power[name] = 'paused'
  const isolated = names(nodes.filter(({ partition }) => partition !== undefined))
  const healthy = names(store.members.filter((member) => member.healthy)).filter((name) => synced.includes(name))
  const replaced = names(store.members.filter((member) => member.replaced))
  const endpoint = store.members.find((member) => member.healthy)?.endpoint
  const leaders = store.members.filter(({ leader }) => leader).length
  const problems = [
    ...Object.entries(power).flatMap(([name, value]) => (value === 'on' ? [] : `${name} is ${value}`)),
    ...isolated.map((name) => `${name} is isolated`),
    ...members.flatMap((name) => (healthy.includes(name) ? [] : `${name} is not a healthy member`)),
    ...names(store.members).flatMap((name) => (members.includes(name) ? [] : `the member ${name} is left over`)),
    ...(leaders === 1 ? [] : [`etcd has ${leaders} leaders`]),
    ...(apiAnswers ? kubelets.flatMap(({ name, ready }) => (ready ? [] : `${name} is not Ready`)) : ['the API does not respond']),
    ...components.flatMap(({ name, node, ready }) => (ready || power[node] !== 'on' ? [] : `${name}/${node} is not ready`)),
    ...otherNodes.map(({ name }) => `the Node ${name} is left over`),
  ]
  return {
    nodes: names(kubelets),
    controlPlanes,
    members,
    synced,
    replaced,
    endpoint,
    power,
    isolated,
    leftovers: names(otherNodes),
    problems,
  }
}
