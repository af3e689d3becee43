/** `quorate up` creates a cluster or starts its stopped processes, and waits until it is usable. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { progressLimit } from '../../../base/progress-limit.js'
import { type Warning, warning, warningLine } from '../../../base/warning.js'
import type { Seed } from '../../../copy/seed/seed.js'
import { connectAsAdmin } from '../../api/api-access.js'
import { selectContext } from '../../api/kubeconfig-merge.js'
import { type WrittenContext, writeContext } from '../../api/user-kubeconfig.js'
import { failUnlessBestEffort } from '../../best-effort.js'
import { layoutDifferences, clusterDiffers, copyNeedsNewCluster, flagDifferences } from '../../config/layout/differences.js'
import { checkPortMappings } from '../../config/layout/port-mappings.js'
import { type UpOptions, type Progress, checkControlPlaneCount } from '../../config/options.js'
import { type LocalContext, withClusterLock } from '../../context.js'
import { forgetInterruptedAdditions } from '../../home/addition-record.js'
import { apiUrl, runtimeKinds, type StoreKind } from '../../home/cluster-state.js'
import { clusterPaths } from '../../home/paths.js'
import { portInUse, type BlockClaim, claimFreeBlock, isPortFree } from '../../home/port-allotment.js'
import type { StartedProcess } from '../../home/process-table.js'
import { copyIncomplete, markCopyComplete, markCopyIncomplete, rejectIncompleteCopy } from '../../incomplete-copy.js'
import { checkEgress } from '../../linux/egress.js'
import {
  checkContainerNeeds,
  containerWarnings,
  missingEgress,
  thisContainerMachine,
  unenforcedLimits,
} from '../../linux/container-needs.js'
import { obtainEtcd } from '../../upstream/etcd.js'
import { killOutdatedBalancer } from './balancer-backends.js'
import { giveAdminRsaKey, restrictKubeletClients } from './certificates/outdated.js'
import { renewalMessage, renewCertificates } from './certificates/renewal.js'
import { checkWorkers, createCluster, type ClusterPlace } from './create.js'
import { deleteFiles } from './delete.js'
import { stopProcesses } from './down.js'
import { writeFleetNodes } from './fleet-nodes.js'
import { startMissing } from './launch.js'
import { withLocalPorts } from './local-ports.js'
import { resumeAll } from './pause.js'
import { finishMove, securePorts } from './port-move.js'
import { saveWorkerPower } from './power.js'
import { serves } from './probes.js'
import { connectAsSuperAdmin, findProcessCluster, openProcessCluster, type ProcessCluster } from './process-cluster.js'
import { processNames } from './process-specs.js'
import {
  createBootstrapObjects,
  waitForMetricsApi,
  waitForHeartbeat,
  waitForNodes,
  waitForStaticPods,
  waitForDefaultServiceAccount,
  republishAddress,
} from './ready.js'
import { failure, untilCandidatesStarted, watchStaticPods, withLoggedProblems } from './started.js'
import { type ControlPlane, nodeNames } from './state.js'
import { provideEtcd } from './store/cluster-etcd.js'
import { finishRestore } from './store/restore.js'
import { mayHoldData } from './store/store-access.js'
import { applySeed } from './copy.js'
import { discardDirectory } from '../../home/discard.js'
import { restoreNeedsNewCluster } from '../../saved/plan.js'
import type { SavedSource } from '../../saved/reader.js'
import { takenPorts } from '../../taken-ports.js'

export interface UpReport {
  readonly cluster: ProcessCluster
  readonly created: boolean
  readonly started: readonly string[]
  /** The files whose certificates were renewed. */
  readonly renewed: readonly string[]
}

const defaults = { controlPlanes: 3, workers: 2, store: 'embedded', runtime: 'sim', apiPort: 0 } as const

export async function up(context: LocalContext, options: UpOptions): Promise<UpReport> {
  const { name } = options
  checkControlPlaneCount(options, storeOf(options))
  if (options.workers !== undefined) checkWorkers(options.workers)
  // Held until the processes listen, so that no other `up` takes the same ports meanwhile.
  const claims: BlockClaim[] = []
  try {
    const launched = await withClusterLock(context, name, async () => launch(context, await prepare(context, options, claims), options))
    await settle(context, launched, options)
    const { cluster, created, started, renewed } = launched
    checkNodeEgress(context, cluster, options)
    if (options.seed) await finishCopy(context, launched, options.seed, options)
    return { cluster, created, started: started.map((each) => each.name), renewed }
  } finally {
    for (const claim of claims) await claim.release()
  }
}

/** Reports the failures that `prepare` could not foresee. */
function checkNodeEgress({ platform }: LocalContext, { state, paths }: ProcessCluster, options: UpOptions): void {
  if (options.mustExist || state.realNode?.runtime !== 'cri' || missingEgress(thisContainerMachine(platform)).length > 0) return
  checkEgress(join(paths.node(state.realNode.name), 'run'), state.name, options)
}

/** A cluster whose files are ready for its processes to start. */
interface Prepared {
  readonly cluster: ProcessCluster
  readonly created: boolean
  /** Whether this command created the cluster's directory. One that only lacked its cluster.json may hold data. */
  readonly ownsDirectory: boolean
  readonly hasMoved: boolean
  readonly renewed: readonly string[]
  /** The warnings about certificates and kubeconfigs that were already printed. */
  readonly warnings: readonly Warning[]
}

interface Launched extends Prepared {
  readonly started: readonly StartedProcess[]
  readonly launchedAtMs: number
  /** The change to the user's kubeconfig. */
  written?: WrittenContext
}

async function prepare(context: LocalContext, options: UpOptions, claims: BlockClaim[]): Promise<Prepared> {
  const { progress } = options
  rejectIncompleteCopy(context, options.name)
  const existing = (options.mustExist ? openProcessCluster : findProcessCluster)(context, options.name)
  if (options.seed && (existing || mayHoldData(clusterPaths(context.home, options.name)))) throw copyNeedsNewCluster(options.name)
  if (options.saved) return prepareRestored(context, options, options.saved, claims)
  if (existing) checkUnchanged(existing, options)
  if ((existing ? existing.state.realNode?.runtime : options.runtime) === 'cri') {
    const machine = thisContainerMachine(context.platform)
    checkContainerNeeds(machine)
    // A command that only restarts the cluster leaves this to the user's `up`.
    if (!options.mustExist)
      for (const error of [...unenforcedLimits(machine), ...missingEgress(machine)]) failUnlessBestEffort(options, error)
    for (const each of containerWarnings(machine)) progress.done(warningLine(each))
  }
  if (!existing) {
    const ownsDirectory = !existsSync(clusterPaths(context.home, options.name).dir)
    return { cluster: await create(context, options, claims), created: true, ownsDirectory, hasMoved: false, renewed: [], warnings: [] }
  }
  if (existing.state.etcdRelease) await obtainEtcd(context, existing.state.etcdRelease, options)
  const resumed = resumeAll(existing)
  if (resumed.length > 0) progress.done(`Resumed ${resumed.join(', ')}`)
  const powered = powerOnWorkers(existing, progress)
  await finishInterrupted(context, powered, progress)
  const secured = await securePorts(context, await withLocalPorts(powered, options.localPorts, progress), Boolean(options.apiPort))
  if (secured.claim) claims.push(secured.claim)
  const { cluster, messages } = await finishMove(context, secured.cluster)
  for (const message of messages) progress.done(message)
  const { renewed, stopped, warnings } = await renewCertificates(context, cluster)
  if (renewed.length > 0) progress.done(renewalMessage(renewed.length) + (stopped.length > 0 ? `; restarting ${stopped.join(', ')}` : ''))
  for (const each of warnings) progress.done(warningLine(each))
  restrictKubeletClients(cluster, context.clock.now())
  return { cluster, created: false, ownsDirectory: false, hasMoved: messages.length > 0, renewed, warnings }
}

async function prepareRestored(context: LocalContext, options: UpOptions, saved: SavedSource, claims: BlockClaim[]): Promise<Prepared> {
  const paths = clusterPaths(context.home, options.name)
  if (existsSync(paths.state) || mayHoldData(paths)) throw restoreNeedsNewCluster(options.name)
  const { restoreFiles } = await import('./saved/restore.js')
  const place = await choosePlace(context, options, claims)
  try {
    markCopyIncomplete(context, options.name)
    const cluster = await restoreFiles(context, saved, { ...options, ...place })
    const { renewed, warnings } = await renewCertificates(context, cluster)
    if (renewed.length > 0) options.progress.done(renewalMessage(renewed.length))
    for (const each of warnings) options.progress.done(warningLine(each))
    markCopyComplete(context, options.name)
    return { cluster, created: true, ownsDirectory: true, hasMoved: true, renewed, warnings }
  } catch (error) {
    discardDirectory(paths)
    throw error
  }
}

function powerOnWorkers(cluster: ProcessCluster, progress: Progress): ProcessCluster {
  const names = cluster.state.workers.flatMap(({ name, stopped }) => (stopped ? name : []))
  if (names.length === 0) return cluster
  progress.done(`Started ${names.join(', ')}`)
  return { ...cluster, state: saveWorkerPower(cluster, names, true) }
}

/** Makes the processes and files agree with cluster.json after a command was killed. */
async function finishInterrupted({ platform }: LocalContext, cluster: ProcessCluster, progress: Progress): Promise<void> {
  await stopProcesses(cluster, (name) => cluster.processes.isStopping(name))
  await killOutdatedBalancer(cluster)
  writeFleetNodes(cluster)
  forgetInterruptedAdditions(cluster.paths, platform)
  for (const path of finishRestore(cluster)) progress.done(`Finished an interrupted restore; the replaced data is in ${path}`)
}

async function launch(context: LocalContext, prepared: Prepared, options: UpOptions): Promise<Launched> {
  const { progress, signal } = options
  const { cluster } = prepared
  const started: StartedProcess[] = []
  const launched: Launched = { ...prepared, started, launchedAtMs: context.clock.now() }
  try {
    await startMissing(context, cluster, (process) => started.push(process))
    const warnings = await giveAdminRsaKey(context, cluster)
    for (const each of warnings) if (!prepared.warnings.includes(each)) progress.done(warningLine(each))
    launched.written = await writeContext(context, cluster, options.kubeconfig)
    signal.throwIfAborted()
  } catch (error) {
    await undo(context, launched, progress)
    throw error
  }
  progress.done(
    started.length === 0 ? 'All processes are already running' : `Started processes: ${started.map(({ name }) => name).join(', ')}`,
  )
  return launched
}

/** The time to wait for the API with `--wait 0`. A cluster normally starts in a few seconds, but the machine may be busy. */
const apiWaitMs = 60_000
const servingPollMs = 50
const dyingMs = 500

/**
 * Waits until the cluster is usable. After a timeout, the processes keep running so that the user can read their logs. An interruption
 * stops them.
 */
async function settle(context: LocalContext, launched: Launched, { waitMs, progress, signal, hasKindFile }: UpOptions): Promise<void> {
  const { clock } = context
  const { cluster, started } = launched
  const late = new AbortController()
  const { reached, cancel } = progressLimit(clock, waitMs || apiWaitMs, () => late.abort())
  const waiting = AbortSignal.any([signal, late.signal])
  const client = connectAsSuperAdmin(context, cluster)
  const wait = async () => {
    progress.working('Waiting for the API')
    await createBootstrapObjects(context, cluster, client, waiting, hasKindFile)
    if (launched.hasMoved) await republishAddress(context, cluster, client, waiting)
    progress.done(`The API is available at ${apiUrl(cluster.state)}`)
    const realNode = started.find(({ name }) => name === cluster.state.realNode?.name)
    if (waitMs > 0 && realNode && !launched.created) {
      reached('the API')
      progress.working(`Waiting for ${realNode.name}`)
      await waitForHeartbeat(context, cluster, client, { node: realNode.name, sinceMs: launched.launchedAtMs, signal: waiting })
    }
    await waitForNodes(context, cluster, client, {
      signal: waiting,
      forReady: waitMs > 0,
      onProgress: ({ ready, of, missing }) => {
        reached(`${ready} nodes`)
        progress.working(`${ready} of ${of} nodes are Ready, waiting for ${missing.join(', ') || 'the control plane'}`)
      },
    })
    if (waitMs > 0) await waitForDefaultServiceAccount(context, client, waiting)
    await Promise.all(cluster.state.controlPlanes.map((each) => untilServing(context, cluster, each, waiting)))
    if (waitMs > 0 && cluster.state.settings?.upstream) {
      progress.working('Waiting for the controller managers, the schedulers and the metrics API')
      await waitForStaticPods(context, cluster, waiting)
      await waitForMetricsApi(context, client, waiting)
    } else if (waitMs > 0)
      await Promise.all(cluster.state.controlPlanes.map(({ name }) => untilCandidatesStarted(context, cluster, name, waiting)))
    const hasAllNodes = !cluster.state.settings?.copy?.hasNodes && !cluster.state.workers.some(({ stopped }) => stopped)
    if (waitMs > 0 && hasAllNodes) progress.done(`All nodes are Ready (${nodeNames(cluster.state).length})`)
  }
  try {
    const crashed = watchStaticPods(context, cluster, started, waiting)
    const usable = Promise.all([wait(), restartJustKilled(context, launched, waiting)])
    await Promise.race([usable, crashed.then(() => usable), ...started.map(failure)])
  } catch (error) {
    const timedOut = late.signal.aborted
    late.abort()
    const ended = error instanceof QuorateError && error.code === 'ProcessEnded'
    if (signal.aborted || ended)
      await withClusterLock(context, cluster.state.name, async () => {
        checkNotTakenOver(launched)
        if (signal.aborted || launched.created) await undo(context, launched, progress)
      })
    if (signal.aborted) throw interrupted()
    throw timedOut && error instanceof QuorateError ? withLoggedProblems(error, started) : error
  } finally {
    cancel()
    late.abort()
    await client.close()
  }
}

/** Adds the rest of a copy's objects. As in `settle`, a failure leaves the processes running, and an interruption stops them. */
async function finishCopy(context: LocalContext, launched: Launched, seed: Seed, options: UpOptions): Promise<void> {
  const { name, progress, signal } = options
  try {
    // The manifests are the user's own requests, for which a copy needs the responses of its webhooks.
    await applySeed(connectAsAdmin(context, launched.cluster.paths), seed, options)
    signal.throwIfAborted()
  } catch (error) {
    if (!signal.aborted && error instanceof QuorateError && error.code === 'BadSource') throw error
    if (!signal.aborted) throw copyIncomplete(name, `cannot apply the manifests: ${messageOf(error)}`)
    await withClusterLock(context, name, async () => {
      checkNotTakenOver(launched)
      await undo(context, launched, progress)
    })
    throw interrupted()
  }
  markCopyComplete(context, name)
}

function interrupted(): QuorateError {
  return new QuorateError('Interrupted', 'interrupted: the processes that this command started have been stopped')
}

/** A process that another command has stopped is not a failed start, so the cluster must stay as that command left it. */
function checkNotTakenOver({ cluster: { state, processes }, started }: Launched): void {
  const stopped = started.find(({ name, pid }) => processes.recorded(name)?.pid !== pid || processes.isStopping(name))
  if (stopped)
    throw new QuorateError('ClusterBusy', `another command stopped ${stopped.name} while cluster "${state.name}" was starting`, {
      remedy: `To start the cluster, run \`quorate up ${state.name}\` again.`,
    })
}

/** Waits until a node's API server is ready. After the whole cluster was killed, the node's Ready condition is stale and proves nothing. */
async function untilServing(
  context: LocalContext,
  cluster: ProcessCluster,
  controlPlane: ControlPlane,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted && !(await serves(cluster, controlPlane))) await context.clock.sleep(servingPollMs, signal).catch(() => undefined)
}

/** Starts the processes that were killed just before this command, and that still seemed to be running when it checked. */
async function restartJustKilled(context: LocalContext, { cluster, started }: Launched, signal: AbortSignal): Promise<void> {
  const own = new Set(started.map(({ name }) => name))
  await context.clock.sleep(dyingMs, signal).catch(() => undefined)
  const { state, processes } = cluster
  // A process that another command has stopped has no record.
  const hasDied = (name: string): boolean => !own.has(name) && processes.recorded(name) !== undefined && !processes.running(name)
  if (signal.aborted || !processNames(state).some(hasDied)) return
  await withClusterLock(context, state.name, async () => {
    if (!signal.aborted) await startMissing(context, openProcessCluster(context, state.name), () => undefined, hasDied)
  })
}

/** Returns the ports of a new cluster and its etcd. */
async function choosePlace(context: LocalContext, options: UpOptions, claims: BlockClaim[]): Promise<ClusterPlace> {
  const apiPort = options.apiPort ?? defaults.apiPort
  if (apiPort !== 0 && !(await isPortFree(apiPort)))
    throw portInUse(apiPort, 'the API (--api-port)', 'Specify another --api-port, or 0 to choose a free port.')
  await checkPortMappings(options.layout)
  const isProvided = storeOf(options) === 'embedded' || options.layout?.settings?.upstream
  const etcdRelease = isProvided ? undefined : await provideEtcd(context, options)
  const { name, kubeconfig, saved } = options
  const taken = takenPorts(context, { name, kubeconfig, canHaveCopies: saved !== undefined })
  const claim = await claimFreeBlock(clusterPaths(context.home, name).dir, taken.blocks)
  claims.push(claim)
  return { apiPort, portBlock: claim.block, etcdRelease }
}

async function create(context: LocalContext, options: UpOptions, claims: BlockClaim[]): Promise<ProcessCluster> {
  const runtime = runtimeKinds.find((kind) => kind === options.runtime) ?? defaults.runtime
  const cluster = await createCluster(context, {
    name: options.name,
    controlPlanes: options.controlPlanes ?? defaults.controlPlanes,
    // A cluster with a real node has no simulated workers by default, because they would take pods that are meant to run.
    workers: options.workers ?? (runtime === 'sim' ? defaults.workers : 0),
    runtime,
    store: storeOf(options),
    ...(await choosePlace(context, options, claims)),
    kubeconfig: options.kubeconfig,
    layout: options.layout,
    localPorts: options.localPorts,
    objects: options.seed?.objects,
  })
  options.progress.done('Generated certificates, kubeconfigs and static pod manifests')
  return cluster
}

function storeOf({ store, layout }: UpOptions): StoreKind {
  return store ?? (layout?.settings?.upstream ? 'stacked' : defaults.store)
}

/** Rejects flags that contradict the existing cluster. */
function checkUnchanged({ state }: ProcessCluster, options: UpOptions): void {
  const differences = flagDifferences({
    controlPlanes: [options.controlPlanes, state.controlPlanes.length],
    workers: [options.workers, state.workers.length],
    etcd: [options.store, state.store],
    runtime: [options.runtime, state.realNode?.runtime ?? 'sim'],
    apiPort: [options.apiPort || undefined, state.apiPort],
  })
  differences.push(...layoutDifferences(options.layout, state))
  if (differences.length > 0) throw clusterDiffers(state.name, differences)
}

/** Never rejects, because its own failure would hide the reason for which `up` failed. */
async function undo(context: LocalContext, { cluster, ownsDirectory, started, written }: Launched, progress: Progress): Promise<void> {
  try {
    await Promise.all(started.map(({ name }) => cluster.processes.kill(name)))
    if (ownsDirectory) await deleteFiles(context, cluster)
    if (written) await selectContext(written.file, written.before, context.clock)
  } catch (error) {
    progress.done(
      warningLine(
        warning(`could not clean up cluster "${cluster.state.name}": ${messageOf(error)}`, { changesNoResult: 'the command fails anyway' }),
      ),
    )
  }
}
