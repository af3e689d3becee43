/** Parses the target of a command, which is a node, a component on a node, or a process of the cluster. */
import { QuorateError } from '../../../base/errors.js'
import { componentNames, targetUnknown } from '../targets.js'
import { processNames } from './process-specs.js'
import { type ClusterState, nodeNames } from './state.js'

export type Target =
  /** A node that runs as a process. */
  | { readonly kind: 'machine'; readonly name: string }
  /** A simulated node of the fleet. */
  | { readonly kind: 'worker'; readonly name: string }
  /** The store, an external etcd member, the load balancer or the fleet. */
  | { readonly kind: 'process'; readonly name: string }
  /** A static pod of a control plane. */
  | { readonly kind: 'component'; readonly component: string; readonly node: string }

/** Throws a QuorateError that lists the valid targets if the target is unknown. */
export function parseTarget(state: ClusterState, text: string): Target {
  const [first = '', node, ...rest] = text.split('/')
  const isMachine = (name: string) => state.controlPlanes.some((each) => each.name === name)
  if (rest.length > 0) throw unknown(state, text)
  if (node === undefined) {
    if (isMachine(first)) return { kind: 'machine', name: first }
    if (state.workers.some(({ name }) => name === first)) return { kind: 'worker', name: first }
    if (processNames(state).includes(first)) return { kind: 'process', name: first }
    throw unknown(state, text)
  }
  if (isMachine(node) && first === 'kubelet') return { kind: 'machine', name: node }
  if (node === state.realNode?.name && first === 'kubelet') return { kind: 'process', name: node }
  if (isMachine(node) && componentNames(state).includes(first)) return { kind: 'component', component: first, node }
  throw unknown(state, text)
}

function unknown(state: ClusterState, text: string): QuorateError {
  const nodes = nodeNames({ ...state, workers: [] })
  const names = state.workers.map(({ name }) => name)
  const workers = names.length > 3 ? [`${names[0]} to ${names.at(-1)}`] : names
  return targetUnknown(state.name, text, {
    nodes: [...nodes, ...workers],
    components: componentNames(state),
    exampleNode: nodes[0],
    processes: processNames(state).filter((name) => !nodes.includes(name)),
    notes: ["While the API responds, you can also kill or pause a Node that has kwok's annotation."],
  })
}

export function nodeUnknown(state: ClusterState, node: string): QuorateError {
  const names = nodeNames(state)
  return new QuorateError('TargetUnknown', `cluster "${state.name}" has no node ${JSON.stringify(node)}`, {
    remedy: `Specify one of its nodes: ${names.slice(0, 12).join(', ')}${names.length > 12 ? ` and ${names.length - 12} more` : ''}.`,
  })
}
