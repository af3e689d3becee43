/** `quorate node add` and `quorate node remove` for a lab. */
import { QuorateError } from '../../../base/errors.js'
import { deleteNodeObject } from '../../api/api-access.js'
import { checkKubeletSettings } from '../../config/layout/kubelet-settings.js'
import { settingsField } from '../../config/layout/settings.js'
import { inZones } from '../../config/layout/zones.js'
import type { NodeAddition } from '../../config/options.js'
import { type LocalContext, withClusterLock } from '../../context.js'
import { AdditionRecord } from '../../home/addition-record.js'
import { clusterPaths } from '../../home/paths.js'
import { checkInotify } from '../../linux/inotify-needs.js'
import { moveApiToGateway } from './api-move.js'
import { bootHosts } from './boot.js'
import { bootstrap, runInstaller, workingControlPlane } from './bootstrap.js'
import { installServices } from './control-plane-services/install.js'
import { connectToLab, refreshKubeconfig } from './kubeconfig.js'
import { type LabHost, planHosts, withRole } from './lab-state.js'
import { type Lab, openLab } from './lab.js'
import { isGatewayOn } from './network.js'
import { untilReady } from './ready.js'
import { type HostReport, reportsOf } from './removal/host-report.js'
import { planRemoval } from './removal/plan.js'
import { removeMember } from './removal/remove-member.js'
import { migrateSharedTokens } from './shared-tokens.js'
import { mountInResetPaths } from './user-mounts.js'
import { binariesFor } from '../../upstream/binaries.js'
import { obtainRelease } from '../../upstream/obtain.js'

/** Returns the names of the new nodes. In a lab that was created with `--no-init`, they are empty hosts. */
export function addNodes(context: LocalContext, name: string, addition: NodeAddition): Promise<string[]> {
  const record = new AdditionRecord(clusterPaths(context.home, name), context.platform, addition)
  return addHosts(context, name, addition, record).finally(() => record.end())
}

async function addHosts(context: LocalContext, name: string, addition: NodeAddition, record: AdditionRecord): Promise<string[]> {
  const { settings, waitMs, progress } = addition
  await checkKubeletSettings(settings)
  const { signal } = new AbortController()
  const { lab, nodes } = await withClusterLock(context, name, async () => {
    const lab = await openRunningLab(context, name)
    if (lab.state.init) await workingControlPlane(lab)
    else if (settingsField(settings).settings)
      throw new QuorateError('BadUsage', `cannot set labels or taints: cluster "${name}" was created with --no-init`, {
        remedy: `Omit these flags, and set the labels and taints in the configuration that you pass to \`${lab.distribution.installer} join\`.`,
      })
    // A restored lab has not needed the binaries before.
    const release = lab.state.settings?.upstream
    if (release && lab.state.containers?.restored) await obtainRelease(context, release, binariesFor.lab, { progress, signal })
    const resumed = record.resume(lab.state.hosts.map((host) => host.name))
    if (resumed) progress.done('Continuing an interrupted `node add`')
    const nodes = (resumed ?? (await saveHosts(lab, addition, record))).map((host) => lab.host(host))
    for (const host of lab.hosts()) await host.setPeers(lab.hosts())
    await moveApiToGateway(lab, progress)
    await bootHosts(lab, nodes)
    progress.done(`Started hosts: ${nodes.map((host) => host.name).join(', ')}`)
    if (lab.state.init) {
      await bootstrap(lab, { progress, signal })
      await installServices(lab, { progress, signal })
    }
    return { lab, nodes }
  })
  if (lab.state.init && waitMs > 0) await untilReady(lab, { nodes, systemPods: false, waitMs, progress, signal })
  return nodes.map((host) => host.name)
}

async function saveHosts(lab: Lab, { role, count, settings, progress }: NodeAddition, record: AdditionRecord): Promise<string[]> {
  const kindCluster = lab.state.containers?.kindNames && lab.state.name
  const planned = planHosts(lab.state.hosts, role, count, kindCluster).map((host) => ({ ...host, ...settingsField(settings) }))
  const added = inZones(planned, lab.state.settings?.zones, withRole(lab.state.hosts, role))
  await lab.driver.check([...lab.state.hosts, ...added])
  await checkInotify(lab.context.clock, { ...lab.state, hosts: added }, { progress })
  const names = record.begin(added.map((host) => host.name))
  lab.save({ hosts: [...lab.state.hosts, ...added] })
  return names
}

/** The host leaves cluster.json last, so that an interrupted command can run again. */
export function removeNode(context: LocalContext, name: string, node: string): Promise<void> {
  return withClusterLock(context, name, async () => {
    const lab = await openRunningLab(context, name)
    const entry = lab.entry(node)
    checkRemoval(lab, entry)
    const isSetUp = entry.setup !== undefined
    const isControlPlane = isSetUp && entry.role === 'control-plane'
    if (isControlPlane) await workingControlPlane(lab, node)
    const reports = await reportsOf(lab.hosts())
    const target = reports.find(({ host }) => host === node) as HostReport
    const others = reports.filter((report) => report !== target)
    for (const removal of planRemoval(target, others, (words) => lab.command(words))) await removeMember(lab, node, removal)
    if (isSetUp) lab.save({ hosts: lab.state.hosts.map((host) => (host.name === node ? { ...host, setup: 'started' } : host)) })
    if (isControlPlane && target.isNode) await handOverVirtualIp(lab, entry)
    await lab.host(node).remove()
    try {
      if (isSetUp || (mayHaveNodeObject(target, others) && (await refreshKubeconfig(lab)))) await deleteNode(lab, node)
    } finally {
      lab.save({ hosts: lab.state.hosts.filter((host) => host.name !== node) })
    }
    if (isSetUp) await migrateSharedTokens(lab)
  })
}

async function openRunningLab(context: LocalContext, name: string): Promise<Lab> {
  const lab = openLab(context, name)
  if (await isGatewayOn(lab)) return lab
  throw new QuorateError('NotRunning', `cluster "${name}" must be running to add or remove a node`, {
    remedy: `Run \`quorate up ${name}\` first.`,
  })
}

function checkRemoval({ state }: Lab, { name, role }: LabHost): void {
  if (role === 'etcd' && state.init)
    throw new QuorateError('NotSupported', `cannot remove ${name}: it is a member of the external etcd cluster`, {
      remedy: 'To simulate its loss, use `quorate kill`.',
    })
  if (role === 'control-plane' && withRole(state.hosts, role).length === 1)
    throw new QuorateError('BadUsage', `cannot remove ${name}: it is the only control plane node`, {
      remedy: `To remove the whole cluster, run \`quorate delete ${state.name}\`.`,
    })
}

/** `reset` releases the address, so that the next holder need not wait for the Lease to expire. */
async function handOverVirtualIp(lab: Lab, entry: LabHost): Promise<void> {
  const host = lab.host(entry.name)
  if (!mountInResetPaths(entry) && host.partition === undefined) await runInstaller(lab, host, ['reset', '--force'])
}

/** Returns whether the user may have joined the host to a cluster that still runs. */
function mayHaveNodeObject(target: HostReport, others: readonly HostReport[]): boolean {
  return target.isNode !== false && others.some(({ isNode, view }) => isNode && view?.hasQuorum)
}

const attempts = 30
const retryMs = 1_000

/** Retries while the virtual IP moves to another node. */
async function deleteNode(lab: Lab, node: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await deleteNodeObject(connectToLab(lab), node)
    } catch (error) {
      if (attempt === attempts)
        throw new QuorateError('Unreachable', `removed the host ${node}, but could not delete its Node object`, {
          cause: error,
          remedy: `When the API is available again, run \`kubectl delete node ${node}\`.`,
        })
      await lab.context.clock.sleep(retryMs)
    }
  }
}
