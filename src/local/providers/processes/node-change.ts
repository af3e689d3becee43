/** `quorate node add` and `quorate node remove` resize a running cluster. */
import { QuorateError } from '../../../base/errors.js'
import { remove } from '../../../base/node/files.js'
import { progressLimit } from '../../../base/progress-limit.js'
import { quorumOf, toleratedLosses } from '../../../base/quorum.js'
import { kubeletClientBinding } from '../../../manifests/bootstrap-objects.js'
import { deleteNodeObject } from '../../api/api-access.js'
import { createObjects } from '../../api/objects.js'
import { checkKubeletSettings } from '../../config/layout/kubelet-settings.js'
import { sharedKubeletArgs } from '../../config/layout/simulated-kubelet.js'
import { inZones } from '../../config/layout/zones.js'
import { maxWorkers } from '../../config/node-addresses.js'
import type { NodeAddition } from '../../config/options.js'
import { controlPlanesMax } from '../../config/quorum.js'
import { commandOn, type LocalContext, withClusterLock } from '../../context.js'
import { AdditionRecord } from '../../home/addition-record.js'
import { writeState } from '../../home/cluster-state.js'
import { entriesOf } from '../../home/entries.js'
import { checkNoMounts } from '../../home/foreign-files.js'
import { clusterPaths } from '../../home/paths.js'
import type { StartedProcess } from '../../home/process-table.js'
import { clearBalancerMark, isBalancerStopped, markBalancerOutdated, restartOutdatedBalancer } from './balancer-backends.js'
import { createAdminConfigs, readClusterPki } from './certificates/credentials.js'
import { checkCas, dueCertificates } from './certificates/renewal.js'
import { namePrefix, plannedControlPlane, plannedWorker, writeControlPlane } from './create.js'
import { writeFleetNodes } from './fleet-nodes.js'
import { startProcess } from './launch.js'
import { checkNotPaused, resumeIfPaused } from './pause.js'
import { connectAsSuperAdmin, type ProcessCluster, openProcessCluster } from './process-cluster.js'
import { balancerProcess, fleetProcess, processNames } from './process-specs.js'
import { waitForNodes } from './ready.js'
import { failure } from './started.js'
import { type ClusterState, type ControlPlane, nodeNames } from './state.js'
import { nodeUnknown } from './targets.js'

/** Returns the names of the new nodes. */
export async function addNodes(context: LocalContext, name: string, addition: NodeAddition): Promise<string[]> {
  const record = new AdditionRecord(clusterPaths(context.home, name), context.platform, addition)
  try {
    const { cluster, added, started } = await withClusterLock(context, name, async () => {
      const before = openProcessCluster(context, name)
      checkApiNotPaused(before)
      if (addition.role === 'worker') checkNotPaused(before, fleetProcess)
      checkCertificates(before, context.clock.now())
      const resumed = record.resume(nodeNames(before.state))
      if (resumed) addition.progress.done('Continuing an interrupted `node add`')
      const [cluster, added] = resumed ? [before, resumed] : await saveNodes(context, before, addition, record)
      return { cluster, added, started: await startNodes(context, cluster, added) }
    })
    if (addition.waitMs > 0 && cluster.processes.running(balancerProcess))
      await waitFor(context, cluster, { added, started, waitMs: addition.waitMs })
    return added
  } finally {
    record.end()
  }
}

async function saveNodes(context: LocalContext, before: ProcessCluster, addition: NodeAddition, record: AdditionRecord): Promise<Changed> {
  const [after, added] = addition.role === 'worker' ? planWorkers(before, addition) : await prepareControlPlanes(context, before, addition)
  record.begin(added)
  writeState(after.paths, after.state)
  return [after, added]
}

async function startNodes(context: LocalContext, cluster: ProcessCluster, added: readonly string[]): Promise<StartedProcess[]> {
  const { state, processes } = cluster
  writeFleetNodes(cluster)
  await restartOutdatedBalancer(context, cluster)
  clearBalancerMark(cluster)
  if (!processes.running(balancerProcess)) return []
  const started: StartedProcess[] = []
  for (const { name } of state.controlPlanes)
    if (added.includes(name) && !processes.running(name)) started.push(await startProcess(context, cluster, name))
  return started
}

/** Any request to the API may hang while a process that serves it is paused. */
function checkApiNotPaused(cluster: ProcessCluster, except?: string): void {
  const ignored = [fleetProcess, cluster.state.realNode?.name, except]
  for (const name of processNames(cluster.state)) if (!ignored.includes(name)) checkNotPaused(cluster, name)
}

/** A new node cannot become Ready in a running cluster whose certificates have expired. A stopped one gets new ones when it starts. */
function checkCertificates(cluster: ProcessCluster, nowMs: number): void {
  checkCas(cluster, nowMs)
  if (!cluster.processes.running(balancerProcess)) return
  const expired = dueCertificates(cluster, nowMs).find(({ isInvalid }) => isInvalid)
  if (expired)
    throw new QuorateError('CertificateExpired', `the certificate in ${expired.path} has expired or is not valid yet`, {
      remedy: `Run \`quorate up ${cluster.state.name}\` to renew the cluster's certificates, then add the node.`,
    })
}

type Changed = [cluster: ProcessCluster, names: string[]]

function planWorkers(cluster: ProcessCluster, { count, settings }: NodeAddition): Changed {
  const { state } = cluster
  if (state.workers.length + count > maxWorkers)
    throw new QuorateError('BadUsage', `cannot add the nodes: a local cluster can have at most ${maxWorkers} workers`)
  const free = freeNumbers(state.workers, namePrefix('worker', state.settings), count)
  const kubeletArgs = sharedKubeletArgs(state)
  const planned = free.map((number) => plannedWorker(number - 1, { kubeletArgs, ...settings }, state.settings))
  const added = inZones(planned, state.settings?.zones, state.workers)
  const after = { ...cluster, state: { ...state, workers: [...state.workers, ...added] } }
  return [after, added.map((worker) => worker.name)]
}

async function prepareControlPlanes(context: LocalContext, cluster: ProcessCluster, { count, settings }: NodeAddition): Promise<Changed> {
  const { state, paths } = cluster
  await checkKubeletSettings(settings)
  if (state.store === 'stacked')
    throw new QuorateError('NotSupported', 'cannot add control plane nodes to a local cluster that uses stacked etcd', {
      remedy: 'Create a larger cluster instead, for example with `quorate up NAME --etcd stacked --control-planes 5`.',
    })
  if (state.controlPlanes.length + count > controlPlanesMax)
    throw new QuorateError('BadUsage', `cannot add the nodes: a local cluster can have at most ${controlPlanesMax} control plane nodes`)
  const planned = freeNumbers(state.controlPlanes, namePrefix('cp', state.settings), count).map((number) =>
    plannedControlPlane(state.portBlock, number - 1, settings, state.settings),
  )
  const added = inZones(planned, state.settings?.zones, state.controlPlanes)
  const after = { ...cluster, state: { ...state, controlPlanes: [...state.controlPlanes, ...added] } }
  const credentials = { state: after.state, paths, pki: readClusterPki(paths), nowMs: context.clock.now() }
  const admins = await createAdminConfigs(credentials)
  for (const controlPlane of added) await writeControlPlane(credentials, controlPlane, admins)
  markBalancerOutdated(cluster)
  return [after, added.map((controlPlane) => controlPlane.name)]
}

/** Returns the lowest `count` numbers that no node name uses. */
function freeNumbers(nodes: readonly { readonly name: string }[], prefix: string, count: number): number[] {
  const taken = new Set(nodes.map(({ name }) => name))
  const free: number[] = []
  for (let number = 1; free.length < count; number++) if (!taken.has(`${prefix}${number}`)) free.push(number)
  return free
}

async function waitFor(
  context: LocalContext,
  cluster: ProcessCluster,
  { added, started, waitMs }: { added: readonly string[]; started: readonly StartedProcess[]; waitMs: number },
): Promise<void> {
  const isNew = ({ name }: { name: string }) => added.includes(name)
  const only: ClusterState = {
    ...cluster.state,
    controlPlanes: cluster.state.controlPlanes.filter(isNew),
    workers: cluster.state.workers.filter(isNew),
  }
  const client = connectAsSuperAdmin(context, cluster)
  const late = new AbortController()
  const { reached, cancel } = progressLimit(context.clock, waitMs, () => late.abort())
  try {
    const wait = { signal: late.signal, forReady: true, onProgress: ({ ready }: { ready: number }) => reached(`${ready} nodes`) }
    await Promise.race([waitForNodes(context, { ...cluster, state: only }, client, wait), ...started.map(failure)])
    // A new API server needs the binding, which a cluster that an earlier release started may lack.
    if (only.controlPlanes.length > 0) await createObjects(context, client, [kubeletClientBinding()], late.signal)
  } finally {
    late.abort()
    cancel()
    await client.close()
  }
}

/** Removes a node and deletes its Node object. The node stays in cluster.json until then, so that the command can run again. */
export async function removeNode(context: LocalContext, name: string, node: string): Promise<void> {
  await withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    const { state, paths, processes } = cluster
    if (!nodeNames(state).includes(node)) {
      const hasLeftoverFiles = entriesOf(paths.node('')).includes(node) && !processNames(state).includes(node)
      if (!hasLeftoverFiles) throw nodeUnknown(state, node)
      checkNoMounts(paths.node(node))
      return remove(paths.node(node))
    }
    if (node === state.realNode?.name)
      throw new QuorateError('NotSupported', `cannot remove ${node}: cluster "${name}" needs it for --runtime ${state.realNode.runtime}`, {
        remedy: `Stop the node with \`${commandOn(name, `stop ${node}`)}\`, or delete the cluster with \`quorate delete ${name}\`.`,
      })
    const controlPlane = state.controlPlanes.find((each) => each.name === node)
    if (controlPlane) checkRemoval(state, controlPlane)
    checkApiNotPaused(cluster, node)
    if (isBalancerStopped(cluster) && state.controlPlanes.some((each) => processes.running(each.name)))
      throw new QuorateError('NotRunning', `cannot remove ${node}: deleting its Node object needs the load balancer, which is stopped`, {
        remedy: `Run \`${commandOn(name, `start ${balancerProcess}`)}\` first.`,
      })
    checkNoMounts(paths.node(node))
    const others = <T extends { readonly name: string }>(all: readonly T[]) => all.filter((each) => each.name !== node)
    const after = { ...cluster, state: { ...state, controlPlanes: others(state.controlPlanes), workers: others(state.workers) } }
    if (controlPlane) {
      markBalancerOutdated(cluster)
      await processes.stop(node, 10_000)
    } else {
      resumeIfPaused(after, { kind: 'worker', name: node })
      writeFleetNodes(after)
    }
    await restartOutdatedBalancer(context, after)
    if (processes.running(balancerProcess)) await deleteNodeObject(connectAsSuperAdmin(context, after), node)
    writeState(paths, after.state)
    clearBalancerMark(after)
    remove(paths.node(node))
  })
}

function checkRemoval({ name: cluster, store, controlPlanes }: ClusterState, { name }: ControlPlane): void {
  if (controlPlanes.length === 1)
    throw new QuorateError('BadUsage', `cannot remove ${name}: it is the only control plane node`, {
      remedy: `To delete the whole cluster, run \`quorate delete ${cluster}\`.`,
    })
  if (store === 'stacked')
    throw new QuorateError(
      'NotSupported',
      `cannot remove ${name}: it runs one of ${controlPlanes.length} etcd members (quorum ${quorumOf(controlPlanes.length)}), ` +
        `and etcd's failure tolerance would drop to ${toleratedLosses(controlPlanes.length) - 1}`,
      { remedy: `To simulate the failure of a member, run \`${commandOn(cluster, `kill ${name}`)}\`.` },
    )
}
