/** Brings a copy to rest, with the user's changes, and keeps that state as the start of every scenario. */
import { keyOf, type UnknownObject } from '../api/object.js'
import type { Service } from '../api/types/core-v1.js'
import { QuorateError } from '../base/errors.js'
import { type ClusterCopy, type Gap, objectsOfKind } from '../copy/copy.js'
import { isHook } from '../copy/hooks.js'
import { applyManifests } from '../copy/seed/apply.js'
import { seedOf } from '../copy/seed/seed.js'
import { readObjects } from '../copy/seed/write.js'
import { createKeys } from '../sdk/runtime/runtime.js'
import { applyAutoscalerLimits } from './autoscalers.js'
import { nodeTimingsOf } from './control-plane.js'
import { allControllers, controllersFor } from './controllers.js'
import { essentialsOf, usedObjects } from './essentials.js'
import { isWebhookConfiguration } from './explain/shared-services.js'
import { unsteadyWorkloads } from './forecast/at-rest.js'
import { type PartialStart, partialStartOf } from './forecast/partial-start.js'
import { type ForecastOptions, usesForecast } from './forecast/threshold.js'
import { needsScheduler, missesPreemption, withAdmissionDependencies } from './forecast/rollout-scope.js'
import { successorsOf } from './forecast/successors.js'
import { Inventory, type PodController } from './inventory.js'
import { findFailingPods } from './play/failing-pods.js'
import { Replacements } from './play/replacements.js'
import { Simulation, type Start } from './play/simulation.js'
import { disconnectedServices, type UnfinishedRollout, unfinishedRollouts } from './rollouts.js'
import { withSourceFailure } from './upgrade/budgets.js'

export interface Baseline {
  readonly start: Start
  readonly gaps: readonly Gap[]
  readonly rollouts: readonly UnfinishedRollout[]
}

export interface Changed {
  readonly start: Start
  readonly rejected: readonly Gap[]
  /** The reason for each workload that the changes leave without some of its new pods, by its ID. */
  readonly unfinished: ReadonlyMap<string, string>
}

interface Rollout {
  readonly manifests: readonly UnknownObject[]
  readonly seed: number
  readonly scope: ReadonlySet<string> | undefined
}

interface Rest {
  readonly start: Start
  readonly rejected: readonly Gap[]
  readonly rollouts: readonly UnfinishedRollout[]
}

export async function baselineOf(copy: ClusterCopy, changes: readonly UnknownObject[], options: ForecastOptions = {}): Promise<Baseline> {
  if (![copy.objects, copy.manifests, changes].flat().some(({ kind }) => kind === 'Node'))
    throw new QuorateError('BadSource', `${copy.source} has no Nodes, so there is nothing to lose or drain`, {
      remedy: 'Add --zones 3 to assume some nodes. Or save yours with "kubectl get nodes -o yaml > nodes.yaml", and add --from nodes.yaml.',
    })
  const seed = seedOf({ ...copy, manifests: withoutHooks(copy.manifests) }, { keepsAllPolicies: true })
  const applied = seedOf({ ...copy, objects: [], manifests: withoutHooks(changes), gaps: [] }, { keepsAllPolicies: true })
  const manifests = [...seed.manifests, ...applied.manifests]
  const inventory = new Inventory(essentialsOf(seed.objects.map(withSourceFailure), manifests))
  const first: Start = {
    contents: { ...seed, objects: inventory.objects },
    inventory,
    services: objectsOfKind<Service>(seed.objects, 'v1', 'Service'),
    atMs: copy.takenAtMs,
    controllers: allControllers,
    timings: nodeTimingsOf(inventory),
    replacements: new Replacements(inventory, copy.listedKinds),
    failingUids: findFailingPods(inventory, copy.takenAtMs),
    successors: new Map(),
    keys: await createKeys(),
  }
  if (manifests.length === 0 && usesForecast(inventory, options)) {
    const calm = await withoutDeploymentsAtRest(first, [...seed.gaps, ...applied.gaps])
    if (calm) return calm
  }
  const simulation = await Simulation.start(first, 0)
  try {
    const rejected = await install(simulation, seed.manifests)
    const installed = changes.length > 0 && seed.manifests.length > 0 ? await startAtRest(simulation, first) : first
    if (changes.length > 0) await applyChanges(simulation, applied.manifests)
    const gaps = [...seed.gaps, ...applied.gaps, ...rejected]
    const start = await startAtRest(simulation, { ...first, contents: { ...first.contents, gaps } })
    const rollouts = unfinishedRollouts({ simulation, manifests, before: installed.inventory, after: start.inventory })
    const disconnected = manifests.length > 0 ? disconnectedServices(installed, start) : []
    return { start: await withSuccessors(simulation, start), rollouts, gaps: [...gaps, ...disconnected] }
  } finally {
    await simulation.stop()
  }
}

/** Simulates only the workloads that can change. Returns undefined if the scheduler got any work, because it needs to see all pods. */
async function withoutDeploymentsAtRest(first: Start, gaps: readonly Gap[]): Promise<Baseline | undefined> {
  const scope = withAdmissionDependencies(first, unsteadyWorkloads(first.inventory))
  if (scope.size === first.inventory.workloads.size || needsScheduler(first.inventory, first.inventory)) return undefined
  const before = { ...first, contents: { ...first.contents, gaps } }
  return simulateToRest(before, { manifests: [], seed: 0, scope }, async (simulation, { start, rollouts }) =>
    needsScheduler(first.inventory, start.inventory) ? undefined : { start: await withSuccessors(simulation, start), rollouts, gaps },
  )
}

/**
 * Returns the start that follows from applying more manifests. The seed decides the ties of their rollouts. `scope` has the IDs of the
 * workloads to simulate, and defaults to all.
 */
export async function withChanges(
  before: Start,
  manifests: readonly UnknownObject[],
  seed: number,
  scope?: ReadonlySet<string>,
): Promise<Changed> {
  const changed = await simulateToRest(before, { manifests, seed, scope }, async (simulation, { start, rejected, rollouts }) => {
    const caused = rollouts.filter(({ isOmitted }) => isOmitted)
    const unfinished = new Map(caused.map(({ workload, reason }) => [workload.id, reason]))
    return { start: await withSuccessors(simulation, start, scope), rejected, unfinished }
  })
  return changed ?? withChanges(before, manifests, seed)
}

/** Calls `finish` while the simulation still runs. Returns undefined instead if a pod could have displaced one outside the scope. */
async function simulateToRest<T>(
  before: Start,
  { manifests, seed, scope }: Rollout,
  finish: (simulation: Simulation, rest: Rest) => Promise<T>,
): Promise<T | undefined> {
  const partial = scope && partialStartOf(before, scope)
  const simulated = partial?.start ?? before
  const simulation = await Simulation.start({ ...simulated, controllers: allControllers }, seed)
  try {
    const rejected = await install(simulation, structuredClone(manifests))
    if (scope && missesPreemption(simulation, scope)) return undefined
    const start = await startAtRest(simulation, simulated, partial?.rejoin)
    const rollouts = unfinishedRollouts({ simulation, manifests, before: before.inventory, after: start.inventory })
    return await finish(simulation, { start, rejected, rollouts })
  } finally {
    await simulation.stop()
  }
}

/** A hook runs only while its release is installed or tested. */
function withoutHooks(manifests: readonly UnknownObject[]): UnknownObject[] {
  return manifests.filter((manifest) => !isHook(manifest))
}

async function startAtRest({ runtime, clock }: Simulation, before: Start, rejoin?: PartialStart['rejoin']): Promise<Start> {
  const simulated = await readObjects(runtime.store, before.contents.objects)
  const stored = rejoin ? rejoin(simulated) : simulated
  const services = [...before.services, ...objectsOfKind<Service>(stored, 'v1', 'Service')]
  const inventory = new Inventory(usedObjects(stored))
  return {
    ...before,
    contents: { ...before.contents, objects: inventory.objects },
    inventory,
    services: [...new Map(services.map((service) => [keyOf(service), service])).values()],
    atMs: clock.now(),
    controllers: controllersFor(inventory),
  }
}

/** The workloads outside a scope keep their earlier successors. */
async function withSuccessors({ client }: Simulation, start: Start, scope?: ReadonlySet<string>): Promise<Start> {
  const workloads = [...start.inventory.workloads.values()].filter(({ id }) => scope?.has(id) ?? true)
  return { ...start, successors: new Map([...start.successors, ...(await successorsOf(client, start.inventory, workloads))]) }
}

/** Returns the rejected manifests. Webhooks come last, because one that fails closed would keep its own server from starting. */
async function install(simulation: Simulation, manifests: readonly UnknownObject[]): Promise<Gap[]> {
  const [webhooks, others] = [manifests.filter(isWebhookConfiguration), manifests.filter((each) => !isWebhookConfiguration(each))]
  const rejected = await applyManifests(simulation.client, others)
  rejected.push(...(await applyAutoscalerLimits(simulation.client, others)))
  if (others.length > 0) simulation.allowPausesOf(longestRolloutPauseMs([...simulation.inventory.objects, ...others]))
  await simulation.advanceUntilRest()
  return [...rejected, ...(await applyManifests(simulation.client, webhooks))]
}

function longestRolloutPauseMs(objects: readonly PodController[]): number {
  return objects.reduce((longest, { spec }) => Math.max(longest, 1000 * (spec?.minReadySeconds ?? 0)), 0)
}

async function applyChanges(simulation: Simulation, changes: readonly UnknownObject[]): Promise<void> {
  const [rejected] = await install(simulation, changes)
  if (rejected)
    throw new QuorateError('BadSource', `--apply failed. ${rejected.message}`, { remedy: 'Correct the manifest, and try again.' })
}
