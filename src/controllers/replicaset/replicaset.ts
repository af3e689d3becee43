/**
 * Maintains the desired number of pods of a ReplicaSet or ReplicationController. It adopts, releases, creates and deletes pods, and updates
 * the status. The two kinds share this code and differ mainly in their selector format.
 */
import type { GroupVersionKind, GroupVersionResource, KubeObject } from '../../api/object.js'
import { keyOf } from '../../api/object.js'
import { labelSelectorOf, type Selector } from '../../api/selectors/label.js'
import { hasReason } from '../../api/status.js'
import type { ReplicaSet, ReplicaSetStatus } from '../../api/types/apps-v1.js'
import type { Pod, PodTemplateSpec, ReplicationController } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { claimObjects, liveOwner } from '../common/claim.js'
import { Expectations } from '../common/expectations.js'
import { controllerOf, controllerReference, orphansOf, ownerIndex, ownerIndexValues } from '../../api/owner.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import { podFromTemplate } from '../common/pod-template.js'
import { sameJson } from '../../api/same-json.js'
import { isPodActive, isPodFinished, msUntilAvailable } from '../../api/pods/pod-state.js'
import { slowStartBatch } from '../common/slow-start.js'
import type { Controller, View } from '../controller.js'
import { countPods, type PodGroup, PodGroups } from './pod-groups.js'
import { podsToDelete } from './ranking.js'
import { replicaStatus } from './status.js'

/** The maximum number of pods that one reconcile creates or deletes (upstream's BurstReplicas). */
const burstReplicas = 500

/** Pod events are batched for ReplicaSets of at least this size. The delay is 100 ms at 5,000 replicas. */
const bigSetReplicas = 250
const updateWaitMsPerReplica = 0.02
const updateWaitMsMax = 2_000

/** The differences between a ReplicaSet and a ReplicationController. */
interface Flavor {
  readonly name: string
  readonly eventSource: string
  readonly resource: GroupVersionResource
  readonly kind: GroupVersionKind
  /** ReplicationController has no terminatingReplicas. */
  readonly reportsTerminating: boolean
  selector(owner: Owner): Selector
}

type Owner = ReplicaSet | ReplicationController

export const replicaSetFlavor: Flavor = {
  name: 'replicaset-controller',
  eventSource: 'replicaset-controller',
  resource: resources.replicaSets,
  kind: { group: 'apps', version: 'v1', kind: 'ReplicaSet' },
  reportsTerminating: true,
  selector: (owner) => labelSelectorOf((owner as ReplicaSet).spec?.selector),
}

export const replicationControllerFlavor: Flavor = {
  name: 'replicationcontroller-controller',
  eventSource: 'replication-controller',
  resource: resources.replicationControllers,
  kind: { group: '', version: 'v1', kind: 'ReplicationController' },
  reportsTerminating: false,
  selector: (owner) => {
    const { selector, template } = (owner as ReplicationController).spec ?? {}
    return labelSelectorOf({ matchLabels: selector ?? template?.metadata?.labels ?? {} })
  },
}

export function replicaController(flavor: Flavor, skipsStatus = false): Controller {
  let expectations: Expectations | undefined
  let groups: PodGroups | undefined
  const selectors = new WeakMap<Owner, Selector>()
  const selectorOf = (owner: Owner) => {
    let selector = selectors.get(owner)
    if (!selector) selectors.set(owner, (selector = flavor.selector(owner)))
    return selector
  }

  /** Returns the key of the pod's controller, or the keys of all owners that could adopt it. */
  const keysOfPod = (pod: Pod, view: View, change: 'add' | 'update' | 'delete'): readonly string[] => {
    const controller = controllerOf(pod)
    const { namespace = '', name = '' } = pod.metadata
    if (controller) {
      if (controller.kind !== flavor.kind.kind) return []
      const key = `${namespace}/${controller.name}`
      const wasSettled = expectations?.satisfied(key)
      const owner = view.lister<Owner>(flavor.resource).get(key)
      if (change === 'add' && owner?.metadata.uid === controller.uid) expectations?.created(key)
      if (change === 'delete' || pod.metadata.deletionTimestamp) expectations?.deleted(key, name)
      // The next burst can start as soon as the cache shows the last one. Earlier in a burst, a reconcile could only report the status.
      const isUrgent = expectations?.satisfied(key) && (change !== 'update' || !wasSettled)
      const waitMs = isUrgent ? 0 : updateWaitMs(owner)
      if (waitMs === 0) return [key]
      view.enqueue(key, waitMs)
      return []
    }
    if (change === 'delete') return []
    const owners = view.lister<Owner>(flavor.resource).list(namespace)
    return owners.filter((owner) => selectorOf(owner).matches(pod.metadata.labels ?? {})).map(keyOf)
  }

  return {
    name: flavor.name,
    eventSource: flavor.eventSource,
    watches: [
      {
        resource: flavor.resource,
        toKeys: (object, view, change) => keysOfOwner(object as Owner, view, change),
        forget: (key) => expectations?.forget(key),
      },
      { resource: resources.pods, toKeys: (object, view, change) => keysOfPod(object as Pod, view, change) },
    ],
    start(view) {
      expectations = new Expectations(view.clock)
      groups = new PodGroups(flavor.kind.kind)
      const pods = view.informer<Pod>(resources.pods)
      pods.addIndex(ownerIndex, ownerIndexValues)
      view.signal.addEventListener('abort', pods.addHandler(groups), { once: true })
    },
    async reconcile(key, view) {
      assertStarted(expectations)
      assertStarted(groups)
      const owner = view.lister<Owner>(flavor.resource).get(key)
      if (!owner) return
      const settled = expectations.satisfied(key)
      const wanted = owner.spec?.replicas ?? 1
      const claim = { owner, selector: selectorOf(owner), flavor, view }
      const counted = groups.of(owner.metadata.uid ?? '')
      const mine = areCountsEnough(counted, wanted, claim) ? counted : (await claimPods(claim)).map((pod) => ({ pod, count: 1 }))
      const active = mine.filter(({ pod }) => isPodActive(pod))
      let error: unknown
      if (settled && !owner.metadata.deletionTimestamp) {
        error = await manageReplicas({ key, owner, active, wanted, flavor, view, expectations })
      }
      if (!skipsStatus) await writeStatus({ owner, mine, active, wanted, error, flavor, view })
      if (error !== undefined) throw error
      return requeueWhenAvailable(owner, active, view)
    },
  }
}

/** Returns how long to batch pod events, so that a large ReplicaSet does not write its status for each of them. */
function updateWaitMs(owner: Owner | undefined): number {
  const replicas = owner?.spec?.replicas ?? 1
  return replicas < bigSetReplicas ? 0 : Math.min(updateWaitMsMax, replicas * updateWaitMsPerReplica)
}

/** Delays status-only updates of a large ReplicaSet. Otherwise, each status write would immediately trigger the next reconcile. */
function keysOfOwner(owner: Owner, view: View, change: 'add' | 'update' | 'delete'): readonly string[] {
  const isObserved = change === 'update' && owner.status?.observedGeneration === owner.metadata.generation
  const waitMs = isObserved ? updateWaitMs(owner) : 0
  if (waitMs === 0) return [keyOf(owner)]
  view.enqueue(keyOf(owner), waitMs)
  return []
}

function assertStarted<T>(state: T | undefined): asserts state {
  if (!state) throw new Error('assertion failed: reconcile before start')
}

interface PodClaim {
  readonly owner: Owner
  readonly selector: Selector
  readonly flavor: Flavor
  readonly view: View
}

/** Returns false if the reconcile needs the pods themselves, because it must adopt, release or delete some. */
function areCountsEnough(groups: readonly PodGroup[], wanted: number, { owner, selector, view }: PodClaim): boolean {
  const matches = (pod: Pod): boolean => selector.matches(pod.metadata.labels ?? {})
  // After a relist, the cache changes before the events are delivered.
  const areCurrent = countPods(groups) === view.informer<Pod>(resources.pods).countBy(ownerIndex, owner.metadata.uid ?? '')
  return (
    areCurrent && countPods(groups, isPodActive) <= wanted && groups.every(({ pod }) => matches(pod)) && !orphans(owner, view).some(matches)
  )
}

function orphans({ metadata }: Owner, view: View): readonly Pod[] {
  return view
    .lister<Pod>(resources.pods)
    .by(ownerIndex, orphansOf(metadata.namespace ?? ''))
    .filter(isPodActive)
}

async function claimPods({ owner, selector, flavor, view }: PodClaim): Promise<Pod[]> {
  const pods = view.lister<Pod>(resources.pods)
  return claimObjects(view.client, {
    owner,
    ownerKind: flavor.kind,
    resource: resources.pods,
    candidates: [...pods.by(ownerIndex, owner.metadata.uid ?? ''), ...orphans(owner, view)],
    matches: (pod) => selector.matches(pod.metadata.labels ?? {}),
    mayAdopt: liveOwner(view.client, flavor.resource, owner),
  })
}

interface Scaling {
  readonly key: string
  readonly owner: Owner
  /** If there are more pods than wanted, each group has one pod. */
  readonly active: readonly PodGroup[]
  readonly wanted: number
  readonly flavor: Flavor
  readonly view: View
  readonly expectations: Expectations
}

/** Creates or deletes pods to approach the desired count. Returns the first error after all requests have finished. */
async function manageReplicas(scaling: Scaling): Promise<unknown> {
  const difference = scaling.wanted - countPods(scaling.active)
  if (difference > 0) return createPods(scaling, Math.min(difference, burstReplicas))
  if (difference < 0) return deletePods(scaling, Math.min(-difference, burstReplicas))
  return undefined
}

async function createPods({ key, owner, flavor, view, expectations }: Scaling, count: number): Promise<unknown> {
  const template = (owner.spec as { template?: PodTemplateSpec } | undefined)?.template ?? {}
  const reference = controllerReference(owner, flavor.kind)
  expectations.expect(key, count)
  let tried = 0
  const { succeeded, error } = await slowStartBatch(count, async () => {
    tried++
    try {
      const pod = await view.client.resource<Pod>(resources.pods).create(podFromTemplate(template, owner, reference))
      view.events.event(withKind(owner, flavor), 'Normal', 'SuccessfulCreate', `Created pod: ${pod.metadata.name}`)
    } catch (failure) {
      expectations.created(key)
      if (!isNamespaceTerminatingError(failure))
        view.events.event(withKind(owner, flavor), 'Warning', 'FailedCreate', `Error creating: ${messageOf(failure)}`)
      throw failure
    }
  })
  for (let skipped = count - tried; skipped > 0; skipped--) expectations.created(key)
  view.logger.debug('Created pods', { owner: key, wanted: count, created: succeeded })
  // Creates are expected to fail in a terminating namespace.
  return isNamespaceTerminatingError(error) ? undefined : error
}

async function deletePods({ key, owner, active, flavor, view, expectations }: Scaling, count: number): Promise<unknown> {
  const related = relatedPods(owner, flavor, view)
  const victims = podsToDelete(
    active.map(({ pod }) => pod),
    count,
    related,
    view.clock.now(),
  )
  expectations.expect(
    key,
    0,
    victims.map((pod) => pod.metadata.name ?? ''),
  )
  const outcomes = await Promise.allSettled(
    victims.map(async (pod) => {
      const { namespace = '', name = '', uid } = pod.metadata
      try {
        await view.client.resource(resources.pods).delete(namespace, name, { preconditions: { uid } })
        view.events.event(withKind(owner, flavor), 'Normal', 'SuccessfulDelete', `Deleted pod: ${name}`)
      } catch (failure) {
        expectations.deleted(key, name)
        if (hasReason(failure, 'NotFound')) return
        view.events.event(withKind(owner, flavor), 'Warning', 'FailedDelete', `Error deleting: ${messageOf(failure)}`)
        throw failure
      }
    }),
  )
  return outcomes.find((outcome) => outcome.status === 'rejected')?.reason
}

/** Returns the active pods of all ReplicaSets with the same owner, to rank pods by node. As upstream, a standalone ReplicaSet has none. */
function relatedPods(owner: Owner, flavor: Flavor, view: View): Pod[] {
  const family = flavor === replicaSetFlavor ? controllerOf(owner) : undefined
  if (!family) return []
  const pods = view.lister<Pod>(resources.pods)
  const sets = view.lister<ReplicaSet>(resources.replicaSets).list(owner.metadata.namespace)
  const siblings = sets.filter((set) => controllerOf(set)?.uid === family.uid)
  return siblings.flatMap((sibling) => pods.by(ownerIndex, sibling.metadata.uid ?? '').filter(isPodActive))
}

interface Reporting {
  readonly owner: Owner
  readonly mine: readonly PodGroup[]
  readonly active: readonly PodGroup[]
  readonly wanted: number
  readonly error: unknown
  readonly flavor: Flavor
  readonly view: View
}

async function writeStatus({ owner, mine, active, wanted, error, flavor, view }: Reporting): Promise<void> {
  const terminating = countPods(mine, (pod) => Boolean(pod.metadata.deletionTimestamp) && !isPodFinished(pod))
  const old = owner.status as ReplicaSetStatus | undefined
  const status = replicaStatus({
    old,
    generation: owner.metadata.generation,
    template: (owner.spec as { template?: PodTemplateSpec } | undefined)?.template,
    minReadySeconds: owner.spec?.minReadySeconds ?? 0,
    pods: active,
    ...(flavor.reportsTerminating ? { terminating } : {}),
    error,
    missing: wanted - countPods(active),
    nowMs: view.clock.now(),
  })
  if (sameJson(status, old ?? {})) return
  const owners = view.client.resource<Owner>(flavor.resource)
  try {
    await owners.updateStatus({ ...owner, status } as Owner)
  } catch (failure) {
    if (!hasReason(failure, 'Conflict')) throw failure
    // The cache usually just lacks this controller's last write. The counts are still current, so retry with the live object.
    const live = await owners.get(owner.metadata.namespace ?? '', owner.metadata.name ?? '')
    if (live.metadata.uid !== owner.metadata.uid || live.metadata.generation !== owner.metadata.generation) throw failure
    await owners.updateStatus({ ...live, status } as Owner)
  }
}

/** Requeues for the time when minReadySeconds passes, because that causes no watch event. */
function requeueWhenAvailable(owner: Owner, active: readonly PodGroup[], view: View): { requeueAfterMs: number } | undefined {
  const minReadySeconds = owner.spec?.minReadySeconds ?? 0
  if (minReadySeconds === 0) return undefined
  let soonestMs = Number.POSITIVE_INFINITY
  for (const { pod } of active) soonestMs = Math.min(soonestMs, msUntilAvailable(pod, minReadySeconds, view.clock.now()) ?? soonestMs)
  return Number.isFinite(soonestMs) ? { requeueAfterMs: soonestMs } : undefined
}

function withKind(owner: Owner, flavor: Flavor): KubeObject {
  return {
    ...owner,
    apiVersion: flavor.kind.group ? `${flavor.kind.group}/${flavor.kind.version}` : flavor.kind.version,
    kind: flavor.kind.kind,
  }
}
