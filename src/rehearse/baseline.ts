/** Brings a copy to rest, with the user's changes, and keeps that state as the start of every scenario. */
import { keyOf, type UnknownObject } from '../api/object.js'
import type { Pod } from '../api/types/core-v1.js'
import { serviceNameLabel } from '../api/well-known.js'
import { QuorateError } from '../base/errors.js'
import type { ClusterCopy } from '../copy/copy.js'
import { applyManifests } from '../copy/seed/apply.js'
import { seedOf } from '../copy/seed/seed.js'
import { createKeys } from '../sdk/runtime/runtime.js'
import { nodeTimingsOf } from './control-plane.js'
import { servedWebhooks } from './explain/shared-services.js'
import { Inventory } from './inventory.js'
import { unschedulableMessage } from './play/observer.js'
import { Replacements } from './play/replacements.js'
import { Simulation, type Start } from './play/simulation.js'
import { builtinResources } from '../api/registry.js'
import { apiVersionOf } from '../api/object.js'
import { storedVersionOf } from '../api/conversion/conversion.js'

export interface Baseline {
  readonly start: Start
  readonly gaps: readonly string[]
}

/** The controllers that react to a failure. Autoscalers and CronJobs follow the load and the time of day instead. */
const controllers = [
  'daemonset-controller',
  'deployment-controller',
  'disruption-controller',
  'endpointslice-controller',
  'job-controller',
  'node-lifecycle-controller',
  'persistentvolume-attach-detach-controller',
  'persistentvolume-binder-controller',
  'pod-garbage-collector-controller',
  'replicaset-controller',
  'replicationcontroller-controller',
  'resourcequota-controller',
  'serviceaccount-controller',
  'simulated-csi-controller',
  'statefulset-controller',
  'taint-eviction-controller',
]

/** These create and remove the claims that belong to one pod. */
const podClaimControllers = [
  'ephemeral-volume-controller',
  'garbage-collector-controller',
  'persistentvolumeclaim-protection-controller',
  'resourceclaim-controller',
]

export async function baselineOf(copy: ClusterCopy, changes: readonly UnknownObject[]): Promise<Baseline> {
  if (![copy.objects, copy.manifests, changes].flat().some(({ kind }) => kind === 'Node'))
    throw new QuorateError('CopyWithoutNodes', `${copy.source} has no Nodes, so there is nothing to lose or drain`, {
      remedy: 'Save them with "kubectl get nodes -o yaml > nodes.yaml", and add --from nodes.yaml.',
    })
  const seed = seedOf(copy)
  const inventory = new Inventory(seed.objects)
  const first: Start = {
    contents: seed,
    inventory,
    atMs: copy.takenAtMs,
    controllers: [...controllers, ...podClaimControllers],
    timings: nodeTimingsOf(inventory),
    replacements: new Replacements(inventory),
    keys: await createKeys(),
  }
  return Simulation.run(first, 0, async (simulation) => {
    const rejected = await applyManifests(simulation.client, seed.manifests)
    await simulation.advanceUntilRest()
    if (changes.length > 0) await applyChanges(simulation, seedOf({ ...copy, objects: [], manifests: changes }).manifests)
    const objects = essentialObjects(await allObjects(simulation))
    const atRest = new Inventory(objects)
    const start: Start = {
      ...first,
      contents: { ...seed, objects },
      inventory: atRest,
      atMs: simulation.clock.now(),
      controllers: atRest.pods.some(hasOwnClaims) ? first.controllers : controllers,
    }
    return { start, gaps: [...[...seed.gaps, ...rejected].map(({ message }) => message), ...stuckRollouts(simulation)] }
  })
}

async function applyChanges(simulation: Simulation, changes: readonly UnknownObject[]): Promise<void> {
  const [rejected] = await applyManifests(simulation.client, changes)
  if (rejected) throw new QuorateError('BadConfig', `--apply failed: ${rejected.message}`)
  await simulation.advanceUntilRest()
}

function stuckRollouts({ observer, inventory }: Simulation): string[] {
  const stuck = new Map(observer.unschedulablePods().map((pod) => [inventory.workloadIdOf(pod), unschedulableMessage(pod)]))
  return [...stuck].map(([id, message]) => `Before any failure, a new pod of ${id} fits no node: ${message}`)
}

async function allObjects({ client }: Simulation): Promise<UnknownObject[]> {
  const stored = builtinResources().filter(
    (info) => info.verbs.includes('watch') && apiVersionOf(storedVersionOf(info)) === apiVersionOf(info),
  )
  const lists = stored.map(async (info) => {
    const { items } = await client.resource<UnknownObject>(info).list()
    return items.map((item) => ({ ...item, apiVersion: apiVersionOf(info), kind: info.kind }))
  })
  return (await Promise.all(lists)).flat()
}

function essentialObjects(objects: readonly UnknownObject[]): UnknownObject[] {
  const services = new Set(servedWebhooks(objects).map(({ service }) => service))
  return objects.filter((object) => {
    const { kind, metadata } = object
    if (kind === 'Service') return services.has(keyOf(object))
    if (kind === 'EndpointSlice') return services.has(`${metadata.namespace}/${metadata.labels?.[serviceNameLabel]}`)
    return !['Endpoints', 'Event', 'IPAddress', 'Lease'].includes(kind ?? '')
  })
}

function hasOwnClaims({ spec }: Pod): boolean {
  return spec?.resourceClaims !== undefined || (spec?.volumes?.some(({ ephemeral }) => ephemeral) ?? false)
}
