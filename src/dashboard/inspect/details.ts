/** Describes the selected object from the current picture, without a request to the cluster. */
import type { ContainerStatus, Pod } from '../../api/types/core-v1.js'
import { controllerOf } from '../../api/owner.js'
import type { Details, NodeView, Subject } from '../model.js'
import { hostFailure } from '../view/nodes.js'
import type { Picture } from '../view/picture.js'
import { podState, podViews } from '../view/pods.js'
import { lossOf } from './loss.js'
import { predictionOf } from './prediction.js'

type Fact = readonly [label: string, value: string | undefined]

/** A kubelet runs at most 110 pods by default. */
const podsMax = 110
const missing: Details = { exists: false, facts: [] }

export function detailsOf(subject: Subject, picture: Picture): Details {
  switch (subject.kind) {
    case 'Node':
      return nodeDetails(subject.name, picture)
    case 'Zone':
      return zoneDetails(subject.name, picture)
    case 'Component':
      return componentDetails(subject.name, picture)
    case 'Process':
      return existing([['Power', picture.processes.find(({ name }) => name === subject.name)?.power]])
    case 'Pod':
      return podDetails(podOf(subject, picture))
    default:
      return existing([])
  }
}

/** Returns the pod that a subject names, or the mirror pod of a component. */
export function podOf({ kind, namespace, name }: Subject, { cache }: Picture): Pod | undefined {
  if (kind === 'Pod') return cache.pods.get(`${namespace}/${name}`)
  const [component = '', node] = name.split('/')
  return kind === 'Component' ? cache.staticPods(component).find(({ spec }) => spec?.nodeName === node) : undefined
}

function existing(facts: readonly Fact[]): Details {
  return { exists: true, facts: facts.flatMap(([label, value]) => (value ? [[label, value] as const] : [])) }
}

function nodeDetails(name: string, picture: Picture): Details {
  const view = picture.nodes.get(name)
  if (!view) return missing
  const { spec, status } = picture.cache.nodes.get(name) ?? {}
  // Ready is the only standard condition whose normal status is True.
  const conditions = status?.conditions?.filter((each) => each.type === 'Ready' || each.status === 'True') ?? []
  const facts: Fact[] = [
    ['Power', view.power],
    ['Network', view.partition === undefined ? undefined : 'partitioned'],
    ...conditions.map(
      (each): Fact => [each.type, each.type === 'Ready' && each.status === 'True' ? 'True' : `${each.status}: ${each.message ?? ''}`],
    ),
    ['Zone', view.zone],
    ['Address', status?.addresses?.find(({ type }) => type === 'InternalIP')?.address],
    ['Kubelet', status?.nodeInfo?.kubeletVersion],
    ['Taints', spec?.taints?.map(({ key, effect }) => `${key}:${effect}`).join('\n')],
  ]
  return { ...existing(facts), pods: podViews(picture.cache.podsOn(name), podsMax), prediction: predictionFor([view], picture) }
}

function predictionFor(nodes: readonly NodeView[], picture: Picture): Details['prediction'] {
  const names = nodes.map(({ name }) => name)
  return nodes.every(hostFailure) ? undefined : predictionOf(lossOf(names, picture))
}

function zoneDetails(zone: string, picture: Picture): Details {
  const nodes = [...picture.nodes.values()].filter((node) => node.zone === zone)
  if (nodes.length === 0) return missing
  const count = (role: string): string => nodes.filter((node) => node.role === role).length.toLocaleString('en-US')
  const failed = nodes.filter(hostFailure).length
  const facts: Fact[] = [
    ['Failed nodes', failed > 0 ? `${failed} of ${nodes.length}` : undefined],
    ['Control plane nodes', count('control-plane')],
    ['Workers', count('worker')],
    ['Pods', nodes.reduce((sum, { pods }) => sum + pods, 0).toLocaleString('en-US')],
  ]
  return { ...existing(facts), prediction: predictionFor(nodes, picture) }
}

function componentDetails(target: string, { components, leases, store }: Picture): Details {
  const component = components.find(({ name, node }) => `${name}/${node}` === target)
  if (!component) return missing
  const { name, node, state, ready, restarts, message } = component
  const member = name === 'etcd' ? store.members.find((each) => each.name === node) : undefined
  return existing([
    ['State', state],
    ['Ready', ready ? 'yes' : 'no'],
    ['Restarts', String(restarts)],
    ['Message', message],
    ['Lease holder', leases.find((lease) => lease.name === name)?.holder],
    ['Raft role', member?.term === undefined ? undefined : `${member.role} in term ${member.term}`],
  ])
}

function podDetails(pod: Pod | undefined): Details {
  if (!pod) return missing
  const owner = controllerOf(pod)
  const { initContainerStatuses = [], containerStatuses = [], podIP, message } = pod.status ?? {}
  const facts: Fact[] = [
    ['State', podState(pod)],
    ['Message', message],
    ['Node', pod.spec?.nodeName],
    ['Address', podIP],
    ['Controlled by', owner && `${owner.kind} ${owner.name}`],
    ...[...initContainerStatuses, ...containerStatuses].map((status): Fact => [`Container ${status.name}`, containerText(status)]),
  ]
  return { ...existing(facts), containers: [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])].map(({ name }) => name) }
}

function containerText({ state = {}, ready, restartCount }: ContainerStatus): string {
  const { reason = ready ? 'Ready' : 'Not ready', message } = state.waiting ?? state.terminated ?? {}
  return [reason, restartCount > 0 ? `, restarts: ${restartCount}` : '', message ? `\n${message}` : ''].join('')
}
