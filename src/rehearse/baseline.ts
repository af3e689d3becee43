/** Brings a copy to rest, with the user's changes, and keeps that state as the start of every scenario. */
import type { UnknownObject } from '../api/object.js'
import { QuorateError } from '../base/errors.js'
import type { ClusterCopy, Gap } from '../copy/copy.js'
import { applyManifests } from '../copy/seed/apply.js'
import { seedOf } from '../copy/seed/seed.js'
import { readObjects } from '../copy/seed/write.js'
import { createKeys } from '../sdk/runtime/runtime.js'
import { applyAutoscalerLimits } from './autoscalers.js'
import { nodeTimingsOf } from './control-plane.js'
import { allControllers, controllersFor } from './controllers.js'
import { essentialsOf, usedObjects } from './essentials.js'
import { isWebhookConfiguration } from './explain/shared-services.js'
import { Inventory } from './inventory.js'
import { unschedulableMessage } from './play/observer.js'
import { Replacements } from './play/replacements.js'
import { Simulation, type Start } from './play/simulation.js'

export interface Baseline {
  readonly start: Start
  readonly gaps: readonly string[]
}

export async function baselineOf(copy: ClusterCopy, changes: readonly UnknownObject[]): Promise<Baseline> {
  if (![copy.objects, copy.manifests, changes].flat().some(({ kind }) => kind === 'Node'))
    throw new QuorateError('BadSource', `${copy.source} has no Nodes, so there is nothing to lose or drain`, {
      remedy: 'Save them with "kubectl get nodes -o yaml > nodes.yaml", and add --from nodes.yaml.',
    })
  const seed = seedOf(copy)
  const inventory = new Inventory(essentialsOf(seed.objects, [...seed.manifests, ...changes]))
  const first: Start = {
    contents: { ...seed, objects: inventory.objects },
    inventory,
    atMs: copy.takenAtMs,
    controllers: allControllers,
    timings: nodeTimingsOf(inventory),
    replacements: new Replacements(inventory),
    keys: await createKeys(),
  }
  const simulation = await Simulation.start(first, 0)
  try {
    const rejected = await install(simulation, seed.manifests)
    if (changes.length > 0) await applyChanges(simulation, seedOf({ ...copy, objects: [], manifests: changes }).manifests)
    const objects = usedObjects(await readObjects(simulation.runtime.store, inventory.objects))
    const atRest = new Inventory(objects)
    const start: Start = {
      ...first,
      contents: { ...seed, objects },
      inventory: atRest,
      atMs: simulation.clock.now(),
      controllers: controllersFor(atRest),
    }
    return { start, gaps: [...[...seed.gaps, ...rejected].map(({ message }) => message), ...stuckRollouts(simulation)] }
  } finally {
    await simulation.stop()
  }
}

/** Returns the rejected manifests. Webhooks come last, because one that fails closed would keep its own server from starting. */
async function install(simulation: Simulation, manifests: readonly UnknownObject[]): Promise<Gap[]> {
  const [webhooks, others] = [manifests.filter(isWebhookConfiguration), manifests.filter((each) => !isWebhookConfiguration(each))]
  const rejected = await applyManifests(simulation.client, others)
  rejected.push(...(await applyAutoscalerLimits(simulation.client, others)))
  await simulation.advanceUntilRest()
  return [...rejected, ...(await applyManifests(simulation.client, webhooks))]
}

async function applyChanges(simulation: Simulation, changes: readonly UnknownObject[]): Promise<void> {
  const [rejected] = await install(simulation, changes)
  if (rejected)
    throw new QuorateError('BadSource', `--apply failed. ${rejected.message}`, { remedy: 'Correct the manifest, and try again.' })
}

function stuckRollouts({ observer, inventory }: Simulation): string[] {
  const stuck = new Map(observer.unschedulablePods().map((pod) => [inventory.workloadIdOf(pod), unschedulableMessage(pod)]))
  return [...stuck].map(([id, message]) => `Before any failure, a new pod of ${id} fits no node: ${message}`)
}
