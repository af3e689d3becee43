/** `quorate pause` and `resume`. A paused node or process keeps its state and its sockets but does nothing, like a frozen VM. */
import { QuorateError } from '../../../base/errors.js'
import { commandOn, type LocalContext, withClusterLock } from '../../context.js'
import { notRunning, paused } from '../power-outcomes.js'
import { pausedWorkers, setPausedWorkers } from './fleet-nodes.js'
import { type ProcessCluster, openProcessCluster } from './process-cluster.js'
import { fleetProcess, processNames } from './process-specs.js'
import { parseTarget, type Target } from './targets.js'

type Pausable = Exclude<Target, { kind: 'component' }>

/** Pauses a node or process, and returns a sentence that says what happened. */
export async function pauseTarget(context: LocalContext, name: string, target: string): Promise<string> {
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    const found = runningTarget(context, cluster, target)
    if (isPaused(cluster, found)) return `${found.name} is already paused.`
    if (found.kind === 'worker') setPausedWorkers(cluster, [...pausedWorkers(cluster.paths), found.name])
    else cluster.processes.pause(found.name)
    return paused(name, found.name)
  })
}

/** Resumes a paused node or process, and returns a sentence that says what happened. */
export async function resumeTarget(context: LocalContext, name: string, target: string): Promise<string> {
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    const found = runningTarget(context, cluster, target)
    if (found.kind === 'worker') checkNotPaused(cluster, fleetProcess)
    return resumeIfPaused(cluster, found) ? `Resumed ${found.name}.` : `${found.name} is not paused.`
  })
}

/** Resumes a target, and returns whether it was paused. */
export function resumeIfPaused(cluster: ProcessCluster, target: Pausable): boolean {
  if (!isPaused(cluster, target)) return false
  if (target.kind === 'worker')
    setPausedWorkers(
      cluster,
      pausedWorkers(cluster.paths).filter((name) => name !== target.name),
    )
  else cluster.processes.resume(target.name)
  return true
}

/** Resumes everything that is paused, and returns the names. */
export function resumeAll(cluster: ProcessCluster): string[] {
  const processes = processNames(cluster.state).filter((name) => resumeIfPaused(cluster, { kind: 'process', name }))
  const workers = pausedWorkers(cluster.paths)
  if (workers.length > 0) setPausedWorkers(cluster, [])
  return [...processes, ...workers]
}

/** Throws if a process is paused. Call it before a request that would otherwise wait for the process. */
export function checkNotPaused({ state, processes }: ProcessCluster, name: string): void {
  if (processes.isPaused(name))
    throw new QuorateError('NotRunning', `${name} is paused`, { remedy: `Resume it with \`${commandOn(state.name, `resume ${name}`)}\`.` })
}

function isPaused({ paths, processes }: ProcessCluster, { kind, name }: Pausable): boolean {
  return kind === 'worker' ? pausedWorkers(paths).includes(name) : processes.isPaused(name)
}

function runningTarget({ platform }: LocalContext, { state, processes }: ProcessCluster, target: string): Pausable {
  const found = parseTarget(state, target)
  if (found.kind === 'component')
    throw new QuorateError('BadUsage', `cannot pause or resume ${target}: a component can only be paused with its node`, {
      remedy: `Specify the node instead, as in \`${commandOn(state.name, `pause ${found.node}`)}\`.`,
    })
  if (platform.os === 'win32')
    throw new QuorateError('NotSupported', `cannot pause or resume ${target}: Windows has no signal that suspends a process`, {
      remedy: `Run the cluster in WSL 2, or simulate a crash instead with \`${commandOn(state.name, `kill ${target}`)}\`.`,
    })
  const isStoppedWorker = state.workers.some(({ name, stopped }) => name === found.name && stopped)
  const needed = found.kind === 'worker' && !isStoppedWorker ? fleetProcess : found.name
  if (isStoppedWorker || !processes.running(needed)) throw notRunning(state.name, needed)
  return found
}
