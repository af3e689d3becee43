/** Finds and powers the Nodes that a user created with kwok's annotation. The fleet runs them, but `quorate up` did not plan them. */
import { internalIps } from '../../../api/node-addresses.js'
import { isKwokNode } from '../../../api/simulation.js'
import type { Node } from '../../../api/types/core-v1.js'
import { zoneLabel } from '../../../api/well-known.js'
import type { PowerVerb } from '../../cluster.js'
import { commandOn, type LocalContext, withClusterLock } from '../../context.js'
import { writeState } from '../../home/cluster-state.js'
import { queryApi } from '../../status/status.js'
import { notRunning } from '../power-outcomes.js'
import { haltedKwokNodes, pausedWorkers, setPausedWorkers } from './fleet-nodes.js'
import { checkNotPaused } from './pause.js'
import { connectAsSuperAdmin, openProcessCluster, type ProcessCluster } from './process-cluster.js'
import { balancerProcess, fleetProcess, processNames } from './process-specs.js'
import { type KwokNode, nodeNames } from './state.js'

const outcomes: Readonly<Record<PowerVerb, { readonly state: KwokNode['state']; readonly done: string; readonly undo?: PowerVerb }>> = {
  kill: { state: 'killed', done: 'Powered off', undo: 'start' },
  stop: { state: 'killed', done: 'Powered off', undo: 'start' },
  start: { state: 'running', done: 'Started' },
  pause: { state: 'paused', done: 'Paused', undo: 'resume' },
  resume: { state: 'running', done: 'Resumed' },
}

/** Returns the cluster's kwok nodes. Without the API's Nodes, only the killed and paused ones are known. */
export function kwokNodesOf(cluster: ProcessCluster, objects: readonly Node[] | undefined): KwokNode[] {
  const halted = haltedKwokNodes(cluster)
  if (!objects) return halted
  const states = new Map(halted.map(({ uid, state }) => [uid, state]))
  const planned = new Set([...nodeNames(cluster.state), ...processNames(cluster.state)])
  return objects.filter(isKwokNode).flatMap((node) => {
    const { name = '', uid = '', labels } = node.metadata
    return planned.has(name)
      ? []
      : { name, uid, address: internalIps(node)[0] ?? '', zone: labels?.[zoneLabel], state: states.get(uid) ?? 'running' }
  })
}

/** Applies a verb to the targets that are kwok nodes, and returns their names. It changes either all of them or none. */
export async function powerKwokNodes(context: LocalContext, name: string, verb: PowerVerb, targets: readonly string[]): Promise<string[]> {
  const opened = openProcessCluster(context, name)
  const planned = new Set([...nodeNames(opened.state), ...processNames(opened.state)])
  const wanted = new Set(targets.filter((target) => !planned.has(target) && !target.includes('/')))
  if (wanted.size === 0) return []
  const seen = opened.processes.running(balancerProcess) ? await queryApi(connectAsSuperAdmin(context, opened)) : undefined
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    const known = kwokNodesOf(cluster, seen?.nodes)
    const chosen = known.filter((node) => wanted.has(node.name))
    if (chosen.length === 0) return []
    if (verb === 'pause' || verb === 'resume') checkRunning(cluster, chosen)
    save(
      cluster,
      known.map((node) => (wanted.has(node.name) ? { ...node, state: outcomes[verb].state } : node)),
    )
    return chosen.map((node) => node.name)
  })
}

/** Returns a sentence that reports the outcome, or undefined if the target is not a kwok node. */
export async function powerKwokNode(context: LocalContext, name: string, verb: PowerVerb, target: string): Promise<string | undefined> {
  if ((await powerKwokNodes(context, name, verb, [target])).length === 0) return undefined
  const { done, undo } = outcomes[verb]
  return `${done} ${target}.${undo ? ` Run \`${commandOn(name, `${undo} ${target}`)}\` to undo it.` : ''}`
}

function checkRunning(cluster: ProcessCluster, nodes: readonly KwokNode[]): void {
  checkNotPaused(cluster, fleetProcess)
  const off = cluster.processes.running(fleetProcess) ? nodes.find(({ state }) => state === 'killed')?.name : fleetProcess
  if (off) throw notRunning(cluster.state.name, off)
}

function save({ state: before, paths }: ProcessCluster, nodes: readonly KwokNode[]): void {
  const state = { ...before, kwokNodes: nodes.filter((node) => node.state !== 'running') }
  const workers = new Set(nodeNames(state))
  const paused = nodes.filter((node) => node.state === 'paused').map(({ name }) => name)
  writeState(paths, state)
  setPausedWorkers({ state, paths }, [...pausedWorkers(paths).filter((name) => workers.has(name)), ...paused])
}
