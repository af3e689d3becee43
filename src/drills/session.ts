/** Starts, checks and ends drills. If a command stops halfway because of an API outage or a timeout, the next `drill end` cleans up. */
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { poll } from '../base/poll.js'
import { ConnectionError } from '../client/client.js'
import type { LocalCluster, AdminConnection } from '../local/cluster.js'
import type { Bench, Drill } from './drill.js'
import { drills } from './drills.js'
import { upCommandFor, whyUnfit } from './fit.js'
import { until } from './judge.js'
import { createNamespace, removeNamespace } from './namespace.js'
import { openNodes } from './nodes.js'
import type { DrillRecord, ExamResult, Running } from './record.js'

/** The connection to the cluster in which a drill runs, with that cluster's drill state. */
export interface Place extends AdminConnection {
  readonly clock: Clock
  readonly cluster: LocalCluster
  readonly record: DrillRecord
}

export const namespaceOf = ({ id }: Drill) => `drill-${id}`

export async function startDrill(place: Place, drill: Drill): Promise<void> {
  const { record, clock } = place
  requireNoDrill(record)
  await requireFit(place, drill)
  // This fails if another command has just started a drill.
  if (!record.begin({ id: drill.id, startedAtMs: clock.now(), hints: 0, notes: {} })) throw alreadyRunning(record)
  const bench = benchOf(place, drill)
  try {
    if (!drill.isClusterWide) await createNamespace(bench)
  } catch (error) {
    record.end()
    throw error
  }
  try {
    record.writeFiles(drill.files ?? {})
    await drill.inject(bench)
  } catch (error) {
    await cleanUp(place, drill)
    throw error
  }
  // The setup does not count toward the user's time.
  record.change({ startedAtMs: clock.now() })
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

async function requireFit(place: Place, drill: Drill): Promise<void> {
  const { cluster } = place
  const unfit = (why: string) =>
    new QuorateError('DrillUnfit', `drill ${drill.id} cannot run on this cluster: ${why}`, {
      remedy: `Create a cluster that fits with \`${upCommandFor(drill)}\`, then run \`quorate drill start ${drill.id} -c NAME\`.`,
    })
  const why = whyUnfit(drill, cluster)
  if (why) throw unfit(why)
  const isUp = await answersAfterInit(place)
  if (drill.needsEmptyHosts) {
    if (isUp) throw unfit('it needs empty hosts, but these already run a cluster')
    return
  }
  if (!isUp)
    throw new QuorateError('NotReady', 'the API server is not responding', {
      remedy: `Run \`quorate up\` to start the cluster.${cluster.isNoInit ? ' If its hosts are empty, run `quorate init` on one of them.' : ''}`,
    })
  if (!drill.isClusterWide && (await openNodes(place)).length === 0)
    throw new QuorateError('NotReady', 'the cluster has no schedulable node', { remedy: 'Run `quorate node add` to add a worker.' })
}

/** Returns the running drill. Throws QuorateError if there is none. */
export function runningDrill({ record }: Pick<Place, 'record'>): { readonly drill: Drill; readonly running: Running } {
  const running = record.running()
  if (!running)
    throw new QuorateError('NoDrill', 'no drill is running in this cluster', { remedy: 'Run `quorate drill start` to start one.' })
  return { drill: drillNamed(running.id), running }
}

/** Returns the drill that a cluster's state refers to. */
export function drillNamed(id: string): Drill {
  const drill = drills.find((each) => each.id === id)
  if (drill) return drill
  throw new QuorateError('DrillUnknown', `the cluster is running drill ${id}, which this version of Quorate does not include`)
}

/** Returns the next hint, or undefined if all hints have been shown. */
export function nextHint(place: Pick<Place, 'record'>): string | undefined {
  const { drill, running } = runningDrill(place)
  const hint = drill.hints[running.hints]
  if (hint !== undefined) place.record.change({ hints: running.hints + 1 })
  return hint
}

export interface Verdict {
  readonly drill: Drill
  /** The remaining symptoms. If there are none, the fault is fixed and the drill has ended. */
  readonly faults: readonly string[]
  readonly tookMs: number
}

export async function checkDrill(place: Place): Promise<Verdict> {
  const { drill, running } = runningDrill(place)
  const tookMs = place.clock.now() - running.startedAtMs
  const faults = await settledFaults(place, drill)
  if (faults.length === 0) {
    place.record.finish(drill.id, { tookMs, hints: running.hints })
    // The cluster that the user has built stays, so that other drills can run on it.
    if (drill.needsEmptyHosts) place.record.end()
    else await cleanUp(place, drill)
  }
  return { drill, faults, tookMs }
}

/** Evaluates the running drill for an exam, and leaves it running. */
export async function gradeDrill(place: Place): Promise<ExamResult> {
  const { drill, running } = runningDrill(place)
  const tookMs = place.clock.now() - running.startedAtMs
  const faults = await settledFaults(place, drill)
  if (faults.length === 0) return { credit: 1, tookMs, faults }
  const credit = (await answers(place)) ? await drill.credit?.(benchOf(place, drill)) : 0
  return { credit: credit ?? 0, tookMs, faults }
}

function settledFaults(place: Place, drill: Drill): Promise<readonly string[]> {
  const { clock } = place
  const read = async (): Promise<readonly string[]> => {
    const isUp = await (drill.needsEmptyHosts ? answersAfterInit(place) : answers(place))
    return isUp ? await drill.faults(benchOf(place, drill)) : ['the API server is not responding']
  }
  return poll({ clock, timeoutMs: settleMs, intervalMs: pollMs }, read, (faults) => faults.length === 0)
}

export async function endDrill(place: Place): Promise<Drill> {
  const { drill } = runningDrill(place)
  await cleanUp(place, drill)
  return drill
}

async function cleanUp(place: Place, drill: Drill): Promise<void> {
  const bench = benchOf(place, drill)
  try {
    await drill.undo?.(bench)
    if (!drill.needsEmptyHosts) await until(bench, 'become ready', () => answers(place))
    if (!drill.isClusterWide) await removeNamespace(bench)
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error
    throw new QuorateError('NotReady', `lost the connection to the API server: ${error.message}`, {
      remedy: 'Run `quorate up` to start the cluster, then `quorate drill end` to finish cleaning up.',
      cause: error,
    })
  }
  place.record.end()
}

function benchOf({ client, clock, cluster, record }: Place, drill: Drill): Bench {
  return { client, clock, cluster, namespace: namespaceOf(drill), notes: record.notes() }
}

const answerMs = 3_000
/** The time that the cluster gets to react to a fix before a check reports a failure. */
const settleMs = 2_000
const pollMs = 300

/**
 * Returns whether the API responds, reloading the credentials if needed. Do not use it on broken hosts, whose admin.conf may be broken too.
 */
async function answersAfterInit(place: Place): Promise<boolean> {
  if (await answers(place)) return true
  await place.reloadCredentials?.()
  return answers(place)
}

async function answers({ client }: Place): Promise<boolean> {
  try {
    return (await client.raw({ method: 'GET', path: '/readyz', timeoutMs: answerMs })).status === 200
  } catch {
    return false
  }
}
