/** Drains real nodes with the requests of `kubectl drain --force --ignore-daemonsets --delete-emptydir-data`. */
import { controllerOf } from '../../../src/api/owner.js'
import { StatusError } from '../../../src/api/status.js'
import type { Pod } from '../../../src/api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../../src/api/types/policy-v1.js'
import { resources } from '../../../src/client/resources.js'
import type { Scenario } from './generate.js'
import { type BlockedPod, workloadOf } from './history.js'
import { clock, type Observer } from './observer.js'

const maintenanceMs = 60_000
/** kubectl repeats a denied eviction at this interval. */
const retryMs = 5_000

/** Returns false if a PodDisruptionBudget denies the eviction. */
async function evict({ client }: Observer, { metadata: { namespace = '', name = '', uid } }: Pod): Promise<boolean> {
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name }, deleteOptions: { preconditions: { uid } } }
  try {
    await client.resource(resources.pods).createSubresource(namespace, name, 'eviction', eviction)
    return true
  } catch (error) {
    if (!(error instanceof StatusError && [404, 409, 429].includes(error.code))) throw error
    return error.code === 404
  }
}

/**
 * Returns whether a budget still counts an eviction. If a StatefulSet replaces the pod before the disruption controller has seen it
 * terminate, that lasts two minutes, during which no pod changes.
 */
async function awaitsDeletion({ client }: Observer): Promise<boolean> {
  const { items } = await client.resource<PodDisruptionBudget>(resources.podDisruptionBudgets).list()
  return items.some(({ status }) => Object.keys(status?.disruptedPods ?? {}).length > 0)
}

/** Returns the pods that are still on the nodes when the cluster is at rest. */
async function evictAll(observer: Observer, nodes: readonly string[], quietMs: number): Promise<Pod[]> {
  const remaining = (): Pod[] =>
    nodes.flatMap((node) => observer.history.podsOn(node)).filter((pod) => !['DaemonSet', 'Node'].includes(controllerOf(pod)?.kind ?? ''))
  const isQuiet = observer.quietFor(quietMs)
  let retryAtMs = 0
  await observer.until(`the drain of ${nodes.join()} is finished or blocked`, async () => {
    if (clock.monotonic() >= retryAtMs) {
      retryAtMs = clock.monotonic() + retryMs
      // Read this first: a budget that stops counting an eviction after it has denied these ones would allow the next attempt.
      const wasAwaiting = await awaitsDeletion(observer)
      const evicted = await Promise.all(remaining().map((pod) => evict(observer, pod)))
      if (!evicted.includes(true) && !wasAwaiting && (await isQuiet())) return true
    }
    return remaining().length === 0
  })
  return remaining()
}

function blockerOf(pod: Pod): BlockedPod {
  return { node: pod.spec?.nodeName ?? '', pod: `${pod.metadata.namespace}/${pod.metadata.name}`, workload: workloadOf(pod) }
}

async function setCordons({ client }: Observer, nodes: readonly string[], unschedulable: boolean): Promise<void> {
  const body = { spec: { unschedulable } }
  await Promise.all(nodes.map((node) => client.resource(resources.nodes).patch('', node, { type: 'merge', body })))
}

/** Returns the pods that blocked a drain. Their nodes get no maintenance. */
export async function drain(observer: Observer, { nodes, isParallel }: Scenario, quietMs: number): Promise<BlockedPod[]> {
  const blockers: BlockedPod[] = []
  for (const batch of isParallel ? [nodes] : nodes.map((node) => [node])) {
    await setCordons(observer, batch, true)
    const blocked = (await evictAll(observer, batch, quietMs)).map(blockerOf)
    blockers.push(...blocked)
    const blockedNodes = new Set(blocked.map(({ node }) => node))
    if (blockedNodes.size < batch.length) await clock.sleep(maintenanceMs)
    await setCordons(observer, batch, false)
  }
  return blockers
}
