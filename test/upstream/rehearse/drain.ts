/** Drains real nodes one after the other, with the requests of `kubectl drain --force --ignore-daemonsets --delete-emptydir-data`. */
import { controllerOf } from '../../../src/api/owner.js'
import { StatusError } from '../../../src/api/status.js'
import type { Pod } from '../../../src/api/types/core-v1.js'
import type { Blocker } from '../../../src/availability/rehearsal.js'
import { resources } from '../../../src/client/resources.js'
import { clock, type Observer } from './observer.js'

export type BlockedPod = Pick<Blocker, 'node' | 'pod'>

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

/** Returns the pods that are still on the node when the cluster is at rest. */
async function evictAll(observer: Observer, node: string, quietMs: number): Promise<Pod[]> {
  const remaining = (): Pod[] =>
    observer.history.podsOn(node).filter((pod) => !['DaemonSet', 'Node'].includes(controllerOf(pod)?.kind ?? ''))
  const isQuiet = observer.quietFor(quietMs)
  let retryAtMs = 0
  await observer.until(`${node} is drained or blocked`, async () => {
    if (clock.monotonic() >= retryAtMs) {
      retryAtMs = clock.monotonic() + retryMs
      const evicted = await Promise.all(remaining().map((pod) => evict(observer, pod)))
      if (!evicted.includes(true) && isQuiet()) return true
    }
    return remaining().length === 0
  })
  return remaining()
}

/** Returns the pods that blocked a drain. Their nodes get no maintenance. */
export async function drain(observer: Observer, nodes: readonly string[], quietMs: number): Promise<BlockedPod[]> {
  const blockers: BlockedPod[] = []
  for (const node of nodes) {
    const cordon = (unschedulable: boolean) =>
      observer.client.resource(resources.nodes).patch('', node, { type: 'merge', body: { spec: { unschedulable } } })
    await cordon(true)
    const blocked = await evictAll(observer, node, quietMs)
    blockers.push(...blocked.map(({ metadata }) => ({ node, pod: `${metadata.namespace}/${metadata.name}` })))
    if (blocked.length === 0) await clock.sleep(maintenanceMs)
    await cordon(false)
  }
  return blockers
}
