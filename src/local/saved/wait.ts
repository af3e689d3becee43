/** Waits until the parts of a restored cluster that worked when it was saved work again. Only a status from after the boot counts. */
import { isReady } from '../../api/conditions.js'
import { nodeLeaseNamespace } from '../../api/well-known.js'
import { messageOf } from '../../base/errors.js'
import { poll } from '../../base/poll.js'
import { progressLimit } from '../../base/progress-limit.js'
import { scaled } from '../../base/timeout-scale.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { LocalCluster } from '../cluster.js'
import type { Work } from '../config/options.js'
import type { LocalContext } from '../context.js'
import { namesOf, notReadyInTime, type Unready } from '../providers/not-ready.js'
import { releaseLeases } from './leases.js'
import { moveLoadBalancers, type RangeMove } from './load-balancers.js'
import type { Health } from './manifest.js'
import { reachedFrom, targetsByNode } from './probes.js'
import { formerlyReady, listPods, outdatedServices, type PodFacts, unreadyWorkloads } from './workloads.js'

export interface RestoreWait extends Work {
  /** The nodes to wait for. */
  readonly nodes: readonly string[]
  /** It is undefined for a cluster that was stopped, whose stored status says which pods were ready. */
  readonly health: Health | undefined
  /** The time at which each running node started, in milliseconds by its own clock. */
  readonly startTimes: ReadonlyMap<string, number>
  readonly move: RangeMove | undefined
  /** The maximum time without progress. With 0, the wait ends when the API responds. */
  readonly waitMs: number
}

const pollMs = 200
const requestTimeoutMs = 10_000
const apiWaitMs = 120_000
const probeTimeoutMs = 1_000

export async function untilAsSaved({ clock }: LocalContext, cluster: LocalCluster, wait: RestoreWait): Promise<void> {
  const { progress, signal, waitMs } = wait
  const { client } = cluster.connect()
  const steps = stepsOf(cluster, client, wait)
  let isLate = false
  const limit = progressLimit(clock, waitMs || apiWaitMs, () => {
    isLate = true
  })
  const check = async (): Promise<Unready[]> => {
    for (const [at, step] of steps.entries()) {
      const missing = await step(AbortSignal.timeout(scaled(requestTimeoutMs))).catch(async (error: unknown) => {
        // The next check connects again, because the virtual IP may have moved.
        await client.close()
        return [{ name: 'the API', cause: messageOf(error) }]
      })
      if (missing.length === 0) continue
      limit.reached(`${at} ${missing.length}`)
      progress.working(`Waiting for ${namesOf(missing)}`)
      return missing
    }
    return []
  }
  const polling = { clock, timeoutMs: Number.POSITIVE_INFINITY, intervalMs: pollMs, signal }
  const missing = await poll(polling, check, (found) => found.length === 0 || isLate).finally(() => {
    limit.cancel()
    void client.close()
  })
  if (missing.length > 0) throw notReadyInTime(cluster.name, missing, 'doctor')
}

type Step = (signal: AbortSignal) => Promise<Unready[]>

/** Returns a step that is not repeated after it has passed. */
function once(step: Step): Step {
  let hasPassed = false
  return async (signal) => {
    const missing = hasPassed ? [] : await step(signal)
    hasPassed = missing.length === 0
    return missing
  }
}

function stepsOf(cluster: LocalCluster, client: Client, wait: RestoreWait): Step[] {
  const { startTimes, move, waitMs } = wait
  const release = once(async (signal) => {
    const { items } = await client.resource(resources.leases).list({ signal })
    await releaseLeases(client, items, Math.min(...startTimes.values()), signal)
    return []
  })
  // This comes last, because a webhook can intercept its requests.
  const moves: Step[] = move ? [once((signal) => moveLoadBalancers(client, move, signal).then(() => []))] : []
  if (waitMs === 0) return [release, ...moves]
  return [
    release,
    once((signal) => unreadyNodes(client, wait, signal)),
    (signal) => unreadyPods(cluster, client, wait, signal),
    async (signal) => unreachedTargets(cluster, wait.health?.nodes ?? (await targetsByNode(cluster, client, wait.nodes, signal))),
    ...moves,
  ]
}

async function unreadyNodes(client: Client, { nodes: names, health, startTimes }: RestoreWait, signal: AbortSignal): Promise<Unready[]> {
  const leases = await client.resource(resources.leases).list({ namespace: nodeLeaseNamespace, signal })
  const nodes = await client.resource(resources.nodes).list({ signal })
  const ready = new Set(nodes.items.filter(isReady).map(({ metadata }) => metadata.name))
  const heartbeats = new Map(leases.items.map(({ metadata, spec }) => [metadata.name, Date.parse(spec?.renewTime ?? '')]))
  const isAlive = (name: string): boolean => (heartbeats.get(name) ?? 0) >= (startTimes.get(name) ?? 0)
  // The nodes of a stopped lab may never have been Ready, because it has no pod network yet.
  return names.flatMap((name) => (isAlive(name) && (ready.has(name) || !health) ? [] : { name }))
}

async function unreadyPods(
  { capabilities }: LocalCluster,
  client: Client,
  { health, startTimes }: RestoreWait,
  signal: AbortSignal,
): Promise<Unready[]> {
  const pods = await listPods(client, signal)
  // A simulated node continues its pods without a restart.
  const isCurrent = ({ node, startedAtMs }: PodFacts): boolean =>
    !capabilities.realPods || startedAtMs >= (startTimes.get(node) ?? Number.NaN)
  const ready = pods.filter((pod) => pod.isReady && isCurrent(pod))
  const workloads = unreadyWorkloads(health?.workloads ?? formerlyReady(pods, startTimes), pods, ready)
  if (workloads.length > 0 || health?.hasControllers === false) return workloads
  const labelSelector = 'endpointslice.kubernetes.io/managed-by=endpointslice-controller.k8s.io'
  return outdatedServices((await client.resource(resources.endpointSlices).list({ labelSelector, signal })).items, ready)
}

async function unreachedTargets(cluster: LocalCluster, nodes: Health['nodes']): Promise<Unready[]> {
  const ofNodes = nodes.map(async ({ name, reached: saved }) => {
    const reached = await reachedFrom(cluster.node(name), saved, probeTimeoutMs)
    const describe = (target: string): string => `${target.startsWith('tls:') ? 'the webhook' : 'DNS'} at ${target.slice(6)} from ${name}`
    return saved.flatMap((target) => (reached.includes(target) ? [] : { name: describe(target) }))
  })
  return (await Promise.all(ofNodes)).flat()
}
