/** Starts, checks and ends drills. If a command stops halfway because of an API outage or a timeout, the next `drill end` cleans up. */
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { poll } from '../base/poll.js'
import { ConnectionError } from '../client/client.js'
import { drillNamespacePrefix } from '../kubelet/volumes/missing-reference.js'
import type { LocalCluster, AdminConnection } from '../local/cluster.js'
import type { DrillContext, Drill } from './drill.js'
import { drills } from './drills.js'
import type { FileServers } from './file-server/process.js'
import { urlFileName } from './file-server/server.js'
import { upCommandFor, whyUnfit } from './fit.js'
import { until } from './checks.js'
import { createNamespace, removeNamespace } from './namespace.js'
import { nodeAccessOf, withNodeAccess } from './node-access.js'
import { nodeNamesOf, withNodeNames } from './node-names.js'
import { schedulableNodes } from './nodes.js'
import { randomDrillId, resumedRandomDrill } from './random/random-drill.js'
import type { DrillRecord, ExamResult, Running } from './record.js'

/** The connection to the cluster in which a drill runs, with that cluster's drill state. */
export interface DrillSession extends AdminConnection {
  readonly clock: Clock
  readonly cluster: LocalCluster
  readonly record: DrillRecord
  readonly fileServers?: FileServers
}

export const namespaceOf = ({ id }: Drill) => drillNamespacePrefix + id

export async function startDrill(session: DrillSession, drill: Drill): Promise<void> {
  const { record, clock, cluster } = session
  requireNoDrill(record)
  await requireFit(session, drill)
  const nodes = { nodeNames: nodeNamesOf(cluster), nodeAccess: nodeAccessOf(drill, cluster) }
  // This fails if another command has just started a drill.
  if (!record.begin({ id: drill.id, startedAtMs: clock.now(), hints: 0, notes: {}, isSettingUp: true, ...nodes }))
    throw alreadyRunning(record)
  const context = contextOf(session, drill)
  try {
    if (!drill.isClusterWide) await createNamespace(context)
  } catch (error) {
    record.end()
    throw error
  }
  try {
    record.writeFiles(drill.files ?? {})
    await serveFiles(session, drill)
    await drill.inject(context)
  } catch (error) {
    await cleanUp(session, drill)
    throw error
  }
  // The setup does not count toward the user's time.
  record.change({ startedAtMs: clock.now(), isSettingUp: undefined })
}

/** Starts the drill's web server if it has one that is not running, as after a reboot. */
export async function serveFiles({ fileServers, record }: DrillSession, drill: Drill): Promise<void> {
  if (drill.servedFiles) await fileServers?.start(namespaceOf(drill), drill.servedFiles(), record.filesDirectory)
}

/** Throws QuorateError if a drill is running. */
export function requireNoDrill(record: DrillRecord): void {
  if (record.running()) throw alreadyRunning(record)
}

function alreadyRunning(record: DrillRecord): QuorateError {
  return new QuorateError('DrillRunning', `drill ${record.running()?.id} is already running in this cluster`, {
    remedy: 'Finish that drill first. Run `quorate drill check` if you have fixed the fault, or `quorate drill end` to give up.',
  })
}

async function requireFit(session: DrillSession, drill: Drill): Promise<void> {
  const { cluster } = session
  const unfit = (why: string) =>
    new QuorateError('DrillUnfit', `drill ${drill.id} cannot run on this cluster: ${why}`, {
      remedy: `Create a cluster that fits with \`${upCommandFor(drill)}\`, then run \`quorate drill start ${drill.id === randomDrillId ? '--random' : drill.id} -c NAME\`.`,
    })
  const why = whyUnfit(drill, cluster)
  if (why) throw unfit(why)
  const isUp = await isApiReadyAfterInit(session)
  if (drill.needsEmptyHosts) {
    if (isUp) throw unfit('it needs empty hosts, but these already run a cluster')
    return
  }
  if (!isUp)
    throw new QuorateError('NotReady', 'the API server is not responding', {
      remedy: `Run \`quorate up\` to start the cluster.${cluster.isNoInit ? ' If its hosts are empty, run `quorate init` on one of them.' : ''}`,
    })
  if (!drill.isClusterWide && (await schedulableNodes(session)).length === 0)
    throw new QuorateError('NotReady', 'the cluster has no schedulable node', { remedy: 'Run `quorate node add` to add a worker.' })
}

/** Returns the running drill. Throws QuorateError if there is none. */
export function runningDrill({ record }: Pick<DrillSession, 'record'>): { readonly drill: Drill; readonly running: Running } {
  const running = record.running()
  if (!running)
    throw new QuorateError('NoDrill', 'no drill is running in this cluster', { remedy: 'Run `quorate drill start` to start one.' })
  if (running.id === randomDrillId) return { drill: resumedRandomDrill(running.notes), running }
  return { drill: withNodeAccess(withNodeNames(drillNamed(running.id), running.nodeNames ?? {}), running.nodeAccess), running }
}

/** Returns the drill that a cluster's state refers to. */
export function drillNamed(id: string): Drill {
  const drill = drills.find((each) => each.id === id)
  if (drill) return drill
  throw new QuorateError('DrillUnknown', `the cluster is running drill ${id}, which this version of Quorate does not include`)
}

/** Returns the next hint, or undefined if all hints have been shown. */
export function nextHint(session: Pick<DrillSession, 'record'>): string | undefined {
  const { drill, running } = runningDrill(session)
  const hint = drill.hints[running.hints]
  if (hint !== undefined) session.record.change({ hints: running.hints + 1 })
  return hint
}

export interface DrillCheckResult {
  readonly drill: Drill
  /** The remaining symptoms. If there are none, the fault is fixed and the drill has ended. */
  readonly faults: readonly string[]
  readonly tookMs: number
}

export async function checkDrill(session: DrillSession): Promise<DrillCheckResult> {
  const { drill, running } = runningDrill(session)
  // The cluster can still be healthy, which would count as a repair.
  if (running.isSettingUp)
    throw new QuorateError('DrillRunning', `drill ${drill.id} is still being set up`, {
      remedy: 'Wait until `quorate drill start` has printed the task. If that command was interrupted, run `quorate drill end`.',
    })
  const tookMs = session.clock.now() - running.startedAtMs
  await serveFiles(session, drill)
  const faults = await settledSymptoms(session, drill)
  if (faults.length === 0) {
    session.record.finish(drill.id, { tookMs, hints: running.hints })
    // The cluster that the user has built stays, so that other drills can run on it.
    if (drill.needsEmptyHosts) session.record.end()
    else await cleanUp(session, drill)
  }
  return { drill, faults, tookMs }
}

/** Evaluates the running drill for an exam, and leaves it running. */
export async function gradeDrill(session: DrillSession): Promise<Omit<ExamResult, 'tookMs'>> {
  const { drill } = runningDrill(session)
  const faults = await settledSymptoms(session, drill)
  if (faults.length === 0) return { credit: 1, faults }
  const credit = (await isApiReady(session)) ? await drill.credit?.(contextOf(session, drill)) : 0
  return { credit: credit ?? 0, faults }
}

function settledSymptoms(session: DrillSession, drill: Drill): Promise<readonly string[]> {
  const { clock } = session
  const read = async (): Promise<readonly string[]> => {
    const isUp = await (drill.needsEmptyHosts ? isApiReadyAfterInit(session) : isApiReady(session))
    return isUp ? await drill.faults(contextOf(session, drill)) : ['the API server is not responding']
  }
  return poll({ clock, timeoutMs: settleMs, intervalMs: pollMs }, read, (faults) => faults.length === 0)
}

export async function endDrill(session: DrillSession): Promise<Drill> {
  const { drill } = runningDrill(session)
  await cleanUp(session, drill)
  return drill
}

async function cleanUp(session: DrillSession, drill: Drill): Promise<void> {
  const context = contextOf(session, drill)
  if (drill.servedFiles) await session.fileServers?.stop(namespaceOf(drill))
  try {
    await drill.undo?.(context)
    if (!drill.needsEmptyHosts) await until(context, 'become ready', () => isApiReady(session))
    if (!drill.isClusterWide) await removeNamespace(context)
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error
    throw new QuorateError('NotReady', `lost the connection to the API server: ${error.message}`, {
      remedy: 'Run `quorate up` to start the cluster, then `quorate drill end` to finish cleaning up.',
      cause: error,
    })
  }
  session.record.end([...Object.keys(drill.files ?? {}), urlFileName])
}

export function contextOf({ client, clock, cluster, record }: DrillSession, drill: Drill): DrillContext {
  return { client, clock, cluster, namespace: namespaceOf(drill), notes: record.notes() }
}

const requestTimeoutMs = 3_000
/** The time that the cluster gets to react to a fix before a check reports a failure. */
const settleMs = 2_000
const pollMs = 300

/**
 * Returns whether the API responds, reloading the credentials if needed. Do not use it on broken hosts, whose admin.conf may be broken too.
 */
async function isApiReadyAfterInit(session: DrillSession): Promise<boolean> {
  if (await isApiReady(session)) return true
  await session.reloadCredentials?.()
  return isApiReady(session)
}

async function isApiReady({ client }: DrillSession): Promise<boolean> {
  try {
    return (await client.raw({ method: 'GET', path: '/readyz', timeoutMs: requestTimeoutMs })).status === 200
  } catch {
    return false
  }
}
