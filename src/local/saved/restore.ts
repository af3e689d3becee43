/** `quorate up --restore` creates a cluster from a file. The provider starts it as it starts any stopped cluster. */
import { QuorateError } from '../../base/errors.js'
import { findKindConflict, writeContextWithLock } from '../api/user-kubeconfig.js'
import { failUnlessBestEffort } from '../best-effort.js'
import type { LocalCluster } from '../cluster.js'
import { openCluster, upCluster } from '../clusters.js'
import { kindContextName } from '../config/kind/context-entries.js'
import { loadBalancerCidr } from '../config/layout/components.js'
import type { ProviderOptions } from '../config/options.js'
import type { LocalContext } from '../context.js'
import { reservedPorts } from '../home/cluster-state.js'
import type { UpOutcome } from '../providers/provider.js'
import type { RangeMove } from './load-balancers.js'
import { activeNodes, hasKindNodes, type SavedCluster } from './manifest.js'
import type { SavedSource } from './reader.js'
import { untilAsSaved } from './wait.js'

export async function restoreCluster(
  context: LocalContext,
  options: ProviderOptions & { readonly saved: SavedSource },
): Promise<UpOutcome> {
  const { name, waitMs, progress, signal } = options
  const { cluster: saved, health, kindContext } = options.saved.manifest
  const isKind = kindContext || hasKindNodes(saved.nodes)
  if (isKind) checkKindContext(context, options)
  checkLoadBalancers(context, options)
  const startedAtMs = context.clock.now()
  const outcome = await upCluster(context, options)
  const cluster = openCluster(context, name)
  if (outcome.hasKubeconfig && isKind) await addKindContext(context, cluster, options)
  const move = rangeMove(saved, cluster)
  await switchServices(cluster, saved, 'start')
  try {
    const nodes = health?.nodes.map((node) => node.name) ?? nodesOfStopped(saved)
    if (nodes) {
      const wait = { nodes, health, startTimes: await startTimes(cluster, saved, startedAtMs), move, waitMs, progress, signal }
      await untilAsSaved(context, cluster, wait)
      if (waitMs > 0) progress.done('The saved workloads are ready again')
    } else {
      progress.done('Not waiting for any workload, because the API did not respond when the cluster was saved')
      if (move) progress.done(`Any LoadBalancer Services keep their addresses in ${move.from}`)
    }
  } catch (error) {
    if (signal.aborted) throw new QuorateError('Interrupted', `interrupted: cluster "${name}" is running, but may not be Ready yet`)
    throw error
  } finally {
    // This comes last, because the pods of a node whose kubelet was stopped were still running.
    await switchServices(cluster, saved, 'stop')
    await restorePower(cluster, saved)
  }
  return outcome
}

/** The user's scripts would otherwise reach the other cluster. */
function checkKindContext(context: LocalContext, { name, kubeconfig }: ProviderOptions): void {
  const file = findKindConflict(context, name, kubeconfig)
  if (file !== undefined)
    throw new QuorateError(
      'BadUsage',
      `cannot restore to cluster "${name}": ${kindContextName(name)} in ${file} belongs to another cluster`,
      {
        remedy: 'Choose another name, or delete that cluster first.',
      },
    )
}

/** Only the API can move the addresses of a lab's LoadBalancer Services. */
function checkLoadBalancers(context: LocalContext, options: ProviderOptions & { readonly saved: SavedSource }): void {
  const { cluster: saved, health } = options.saved.manifest
  if (saved.kind !== 'lab' || !saved.init || saved.wasStopped || health || !saved.loadBalancerCidr.endsWith('/16')) return
  const owner = reservedPorts(context.home).find(({ portBlock }) => portBlock === saved.portBlock)?.cluster
  if (owner === undefined) return
  const message = `the API did not respond during the save, so any LoadBalancer Services keep addresses that lead to cluster "${owner}"`
  failUnlessBestEffort(
    options,
    new QuorateError('NotSupported', message, { remedy: 'Restore the file after you have deleted that cluster.' }),
  )
}

async function addKindContext(context: LocalContext, cluster: LocalCluster, { kubeconfig, progress }: ProviderOptions): Promise<void> {
  await writeContextWithLock(context, cluster, kubeconfig, { asKind: true })
  progress.done(`Added the context ${kindContextName(cluster.name)}, and switched to it`)
}

/** Returns undefined if the cluster was not stopped, or if it is unknown whether its hosts form a cluster. */
function nodesOfStopped(saved: SavedCluster): string[] | undefined {
  if (!saved.wasStopped || (saved.kind === 'lab' && !saved.init)) return undefined
  // The control plane of a copy that has nodes registers none.
  const roles = saved.settings?.copy?.hasNodes ? ['worker'] : ['control-plane', 'worker']
  return activeNodes(saved).flatMap(({ name, role }) => (roles.includes(role) ? name : []))
}

function rangeMove(saved: SavedCluster, { state }: LocalCluster): RangeMove | undefined {
  const to = loadBalancerCidr('hosts', state.portBlock)
  return saved.kind === 'lab' && saved.loadBalancerCidr !== to ? { from: saved.loadBalancerCidr, to } : undefined
}

/** A container's start time has whole seconds. Each boot of a host mounts a new file at the path of its boot ID. */
async function startTimes(cluster: LocalCluster, saved: SavedCluster, startedAtMs: number): Promise<Map<string, number>> {
  const secondsOf = async (node: string): Promise<number> => {
    if (saved.kind === 'simulated') return Math.floor(startedAtMs / 1000)
    return Number((await cluster.node(node).exec(['stat', '--format=%Y', '/proc/sys/kernel/random/boot_id'])).stdout || Number.NaN)
  }
  const running = saved.nodes.filter(({ power }) => power !== 'off')
  return new Map(await Promise.all(running.map(async ({ name }) => [name, (await secondsOf(name)) * 1000] as const)))
}

async function switchServices(cluster: LocalCluster, saved: SavedCluster, verb: 'start' | 'stop'): Promise<void> {
  if (saved.kind !== 'lab') return
  for (const { name, services } of saved.nodes) {
    const units = Object.entries(services).flatMap(([unit, action]) => (action === verb ? unit : []))
    if (units.length > 0) await cluster.node(name).shell(`systemctl ${verb} ${units.join(' ')}`)
  }
}

/** A lab's provider leaves a host off, but the other provider starts all control plane nodes. */
async function restorePower(cluster: LocalCluster, { nodes }: SavedCluster): Promise<void> {
  for (const { name, power } of nodes) {
    if (power === 'paused') await cluster.pause(name)
    if (power === 'off' && (await cluster.isOn(name))) await cluster.kill(name)
  }
}
