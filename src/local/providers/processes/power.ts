/** `quorate kill`, `stop` and `start` act on one node, component or process of a cluster. */
import { join } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { scaled } from '../../../base/timeout-scale.js'
import { warningLine } from '../../../base/warning.js'
import { commandOn, type LocalContext, withClusterLock } from '../../context.js'
import { writeState } from '../../home/cluster-state.js'
import { killed, killedPod, notRunning, resumedByStart } from '../power-outcomes.js'
import { checkCas, dueCertificates, renewalMessage, replaceCertificates } from './certificates/renewal.js'
import { writeFleetNodes } from './fleet-nodes.js'
import { startProcess } from './launch.js'
import { killComponent } from './machine-access.js'
import { keepingVolumes } from './node-volumes.js'
import { checkNotPaused, resumeIfPaused } from './pause.js'
import { finishMove } from './port-move.js'
import { type ProcessCluster, openProcessCluster } from './process-cluster.js'
import { fleetProcess, storeProcess } from './process-specs.js'
import { untilListening } from './started.js'
import type { ClusterState } from './state.js'
import { finishRestore } from './store/restore.js'
import { parseTarget } from './targets.js'

const graceMs = 10_000
const controlTimeoutMs = 5_000
const listenWaitMs = 30_000

/** Kills the target, and returns a sentence that reports the outcome. */
export async function killTarget(context: LocalContext, name: string, target: string): Promise<string> {
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    const found = parseTarget(cluster.state, target)
    switch (found.kind) {
      case 'component': {
        if (!cluster.processes.running(found.node)) throw notRunning(name, found.node)
        checkNotPaused(cluster, found.node)
        await killComponent(context, cluster, { node: found.node, component: found.component, timeoutMs: scaled(controlTimeoutMs) })
        return killedPod(found.component, found.node)
      }
      case 'worker':
        return setWorkerPower(cluster, { name: found.name, on: false })
      default:
        if (!(await keepingVolumes(cluster, found.name, () => cluster.processes.kill(found.name)))) throw notRunning(name, found.name)
        return killed(name, found.name)
    }
  })
}

export async function stopTarget(context: LocalContext, name: string, target: string): Promise<string> {
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    const found = parseTarget(cluster.state, target)
    if (found.kind === 'component') throw componentHasNoPower(cluster, found)
    if (found.kind === 'worker') return setWorkerPower(cluster, { name: found.name, on: false })
    const wasRunning = await keepingVolumes(cluster, found.name, () => cluster.processes.stop(found.name, graceMs))
    return wasRunning ? `Stopped ${found.name}.` : `${found.name} is already stopped.`
  })
}

export async function startTarget(context: LocalContext, name: string, target: string): Promise<string> {
  const outcome = await withClusterLock(context, name, async () => {
    const { cluster } = await finishMove(context, openProcessCluster(context, name))
    const found = parseTarget(cluster.state, target)
    if (found.kind === 'component') throw componentHasNoPower(cluster, found)
    if (resumeIfPaused(cluster, found)) return resumedByStart(found.name)
    if (found.kind === 'worker') return setWorkerPower(cluster, { name: found.name, on: true })
    finishRestore(cluster)
    if (cluster.processes.isStopping(found.name)) await cluster.processes.stop(found.name, graceMs)
    if (cluster.processes.running(found.name)) return `${found.name} is already running.`
    const notes = await renewForStart(cluster, found.name, context.clock.now())
    return { cluster, notes, started: await startProcess(context, cluster, found.name) }
  })
  if (typeof outcome === 'string') return outcome
  const { cluster, notes, started } = outcome
  const summary = (await untilListening(context, cluster, started, listenWaitMs))
    ? `Started ${started.name}.`
    : `Started ${started.name}, but it is not listening yet. Run \`${commandOn(name, `logs ${started.name}`)}\` to see why.`
  return [summary, ...notes].join(' ')
}

/**
 * Renews the aged certificates of one stopped process and returns sentences for the user. The others need the restarts that `up` does.
 * A certificate that a user has replaced stays, because it may be a fault to practice on.
 */
async function renewForStart(cluster: ProcessCluster, process: string, nowMs: number): Promise<string[]> {
  // The embedded store uses no certificate, so it can be backed up after the CA has expired.
  if (process === storeProcess) return []
  const warnings = checkCas(cluster, nowMs)
  const due = dueCertificates(cluster, nowMs)
  const own = due.filter((each) => each.process === process)
  const aged = own.filter(({ isReplaced }) => !isReplaced)
  await replaceCertificates(cluster, aged)
  const up = `Run \`quorate up ${cluster.state.name}\``
  return [
    ...(aged.length > 0 ? [`${renewalMessage(aged.length)}.`] : []),
    ...own
      .filter(({ isReplaced }) => isReplaced)
      .map(({ path }) => `The certificate in ${path} is expired or expiring, and Quorate did not issue it. ${up} to renew it.`),
    ...(due.length > own.length ? [`Other certificates are expired or expiring. ${up} to renew them.`] : []),
    ...warnings.map(warningLine),
  ]
}

function componentHasNoPower({ state, paths }: ProcessCluster, { component, node }: { component: string; node: string }): QuorateError {
  const manifests = join(paths.node(node), 'etc/kubernetes/manifests')
  return new QuorateError('BadUsage', `cannot stop or start ${component}/${node}: it is a static pod, which the kubelet manages`, {
    remedy:
      `To stop it, move ${component}.yaml out of ${manifests}. To start it, move the file back. ` +
      `To simulate a crash, run \`${commandOn(state.name, `kill ${component}/${node}`)}\`.`,
  })
}

/** Saves the power of simulated workers, and returns the new state. The fleet follows it after `writeFleetNodes`. */
export function saveWorkerPower(cluster: ProcessCluster, names: readonly string[], on: boolean): ClusterState {
  const state: ClusterState = {
    ...cluster.state,
    workers: cluster.state.workers.map((worker) => {
      if (!names.includes(worker.name)) return worker
      const { stopped: _, ...rest } = worker
      return on ? rest : { ...rest, stopped: true }
    }),
  }
  writeState(cluster.paths, state)
  return state
}

async function setWorkerPower(cluster: ProcessCluster, { name, on }: { name: string; on: boolean }): Promise<string> {
  const wasOff = cluster.state.workers.some((worker) => worker.name === name && worker.stopped)
  const state = saveWorkerPower(cluster, [name], on)
  resumeIfPaused({ ...cluster, state }, { kind: 'worker', name })
  writeFleetNodes({ ...cluster, state })
  if (!on && wasOff) return `${name} is already stopped.`
  if (!on) return `Powered off ${name}. Run \`${commandOn(state.name, `start ${name}`)}\` to start it again.`
  if (!cluster.processes.running(fleetProcess) || cluster.processes.isPaused(fleetProcess))
    return `${name} is powered on, but the process that simulates it is not running. Run \`${commandOn(state.name, `start ${fleetProcess}`)}\`.`
  return wasOff ? `Started ${name}.` : `${name} is already running.`
}
