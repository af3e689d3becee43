/** Drains nodes one at a time through the Eviction API, as an upgrade does. */
import { isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import { ignoreNotFound, StatusError } from '../../api/status.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import type { Blocker } from '../../availability/rehearsal.js'
import { resources } from '../../client/resources.js'
import { isControlPlaneNode } from '../control-plane.js'
import { explainBlocker } from '../explain/blockers.js'
import { isEvictable } from '../inventory.js'
import type { Scenario } from '../scenarios.js'
import { addNodesLike, setCordon } from './new-nodes.js'
import type { Simulation } from './simulation.js'

/** The time between the end of one node's drain and the start of the next. */
export const maintenanceSeconds = 60
/** The interval at which `kubectl drain` repeats a rejected eviction. */
const retryMs = 5_000

/** Returns the pods that block the drain. A real drain stops at the first, but this one skips its node to find the others. */
export async function playDrain(simulation: Simulation, scenario: Scenario, onNode: (done: number) => void): Promise<Blocker[]> {
  const nodes = scenario.nodes.flatMap((name) => simulation.nodes.get(name) ?? []).filter(isReady)
  const isReplaced = (node: Node): boolean => scenario.surge > 0 && !isControlPlaneNode(node)
  const toReplace = nodes.filter(isReplaced)
  let spare = 0
  const blockers: Blocker[] = []
  for (const [done, node] of nodes.entries()) {
    onNode(done)
    const name = keyOf(node)
    if (isReplaced(node)) {
      const added = await addNodesLike(simulation, toReplace.splice(0, scenario.surge - spare))
      spare += added.length - 1
    }
    await setCordon(simulation, name, true)
    const found = await evictAll(simulation, name)
    blockers.push(...found)
    if (found.length === 0) await simulation.advance(maintenanceSeconds * 1000)
    if (found.length === 0 && isReplaced(node)) await removeNode(simulation, name)
    else await setCordon(simulation, name, node.spec?.unschedulable ?? false)
    await simulation.settle()
  }
  await simulation.advanceUntilRest()
  return blockers
}

async function evictAll(simulation: Simulation, node: string): Promise<Blocker[]> {
  const { observer, client } = simulation
  await simulation.settle()
  const evictable = observer.podsOn(node).filter(isEvictable)
  const uids = new Set(evictable.map(({ metadata }) => metadata.uid))
  // A stopped pod can remain for a finalizer whose controller does not run in the copy.
  const remaining = (): Pod[] =>
    observer.podsOn(node).filter(({ metadata }) => uids.has(metadata.uid) && metadata.deletionGracePeriodSeconds !== 0)
  const errors = new Map<string, string>()
  const evict = async (pod: Pod): Promise<void> => {
    const { namespace = '', name = '' } = pod.metadata
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name } }
    try {
      await ignoreNotFound(client.resource(resources.pods).createSubresource(namespace, name, 'eviction', eviction))
    } catch (error) {
      if (!(error instanceof StatusError)) throw error
      errors.set(keyOf(pod), error.message)
    }
  }
  await simulation.advanceUntil(async () => {
    await Promise.all(remaining().filter(isPodActive).map(evict))
    await simulation.settle()
    return remaining().length === 0
  }, retryMs)
  const blocked = remaining().filter(isPodActive)
  const blockers = await Promise.all(blocked.map((pod) => explainBlocker(simulation, pod, errors.get(keyOf(pod)) ?? '')))
  return blockers.filter((blocker) => blocker !== undefined)
}

/** Also removes the node's last pods, because the pod garbage collector does not run. */
async function removeNode(simulation: Simulation, name: string): Promise<void> {
  const { client, observer } = simulation
  observer.lose(name)
  await client.resource(resources.nodes).delete('', name)
  await simulation.settle()
  for (const { metadata } of observer.podsOn(name))
    await ignoreNotFound(client.resource(resources.pods).delete(metadata.namespace ?? '', metadata.name ?? '', { gracePeriodSeconds: 0 }))
}
