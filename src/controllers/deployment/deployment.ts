/**
 * Rolls out a Deployment through ReplicaSets. It creates the new ReplicaSet, shifts replicas to it according to the strategy, scales
 * proportionally, deletes old revisions and reports progress. Pure functions in this folder make the decisions.
 */
import { findCondition } from '../../api/conditions.js'
import { keyOf, splitKey } from '../../api/object.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Deployment, DeploymentCondition, ReplicaSet } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { claimObjects, liveOwner } from '../common/claim.js'
import { controllerOf, isControlledBy, orphansOf, ownerIndex, ownerIndexValues } from '../../api/owner.js'
import { sameJson } from '../../api/same-json.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import type { Controller, Outcome, View } from '../controller.js'
import { isRolling } from './bounds.js'
import { byAge, findNewReplicaSet, replicasOf, revisionOf, sameTemplate, totalReplicas } from './replica-sets.js'
import { requestedRollback, rollBack } from './rollback.js'
import { annotationsFor, deploymentKind, makeReplicaSet, nextRevision, sizeAnnotations } from './revision.js'
import { isScalingEvent, newSetReplicas, proportionalScale, type Scale, replicaSetsToCleanUp, shrinkOldSets } from './scaling.js'
import { annotations } from './replica-sets.js'
import { deadlineMs, deploymentStatus, hasDeadline, isComplete, setCondition, withProgress } from './status.js'

export function deploymentController(): Controller {
  return {
    name: 'deployment-controller',
    watches: [
      { resource: resources.deployments, toKeys: (object) => [keyOf(object)] },
      { resource: resources.replicaSets, toKeys: (object, view) => keysOfReplicaSet(object as ReplicaSet, view) },
      // The Recreate strategy waits for the deletion of the last old pod. No other pod event matters.
      { resource: resources.pods, toKeys: (object, view, change) => (change === 'delete' ? keysOfPod(object as Pod, view) : []) },
    ],
    start(view) {
      view.informer<ReplicaSet>(resources.replicaSets).addIndex(ownerIndex, ownerIndexValues)
      view.informer<Pod>(resources.pods).addIndex(ownerIndex, ownerIndexValues)
    },
    reconcile: (key, view) => new Rollout(key, view).syncDeployment(),
  }
}

function keysOfReplicaSet(set: ReplicaSet, view: View): readonly string[] {
  const controller = controllerOf(set)
  const { namespace = '' } = set.metadata
  if (controller) return controller.kind === 'Deployment' ? [`${namespace}/${controller.name}`] : []
  const deployments = view.lister<Deployment>(resources.deployments).list(namespace)
  return deployments.filter((each) => labelSelectorOf(each.spec?.selector).matches(set.metadata.labels ?? {})).map(keyOf)
}

function keysOfPod(pod: Pod, view: View): readonly string[] {
  const owner = controllerOf(pod)
  if (owner?.kind !== 'ReplicaSet') return []
  const set = view.lister<ReplicaSet>(resources.replicaSets).get(`${pod.metadata.namespace}/${owner.name}`)
  const deployment = set && controllerOf(set)
  return deployment?.kind === 'Deployment' ? [`${pod.metadata.namespace}/${deployment.name}`] : []
}

/** One reconcile of one Deployment. */
class Rollout {
  readonly #key: string
  readonly #view: View
  #deployment!: Deployment

  constructor(key: string, view: View) {
    this.#key = key
    this.#view = view
  }

  async syncDeployment(): Promise<Outcome | void> {
    const found = this.#view.lister<Deployment>(resources.deployments).get(this.#key)
    if (!found) return
    this.#deployment = found
    const sets = await this.#claim()
    if (found.metadata.deletionTimestamp) return this.#syncStatus(findNewReplicaSet(found, sets), sets, 'counts')
    await this.#checkPausedConditions()
    const rollback = this.#deployment.spec?.paused ? undefined : requestedRollback(this.#deployment)
    if (rollback !== undefined) return this.#rollBack(sets, rollback)
    if (this.#deployment.spec?.paused || isScalingEvent(this.#deployment, sets)) return this.#resize(sets)
    return isRolling(this.#deployment) ? this.#rolloutRolling(sets) : this.#rolloutRecreate(sets)
  }

  async #claim(): Promise<ReplicaSet[]> {
    const deployment = this.#deployment
    const lister = this.#view.lister<ReplicaSet>(resources.replicaSets)
    const selector = labelSelectorOf(deployment.spec?.selector)
    const orphans = lister.by(ownerIndex, orphansOf(splitKey(this.#key).namespace))
    return claimObjects(this.#view.client, {
      owner: deployment,
      ownerKind: deploymentKind,
      resource: resources.replicaSets,
      candidates: [...lister.by(ownerIndex, deployment.metadata.uid ?? ''), ...orphans],
      matches: (set) => selector.matches(set.metadata.labels ?? {}),
      mayAdopt: liveOwner(this.#view.client, resources.deployments, deployment),
    })
  }

  /** Records a pause or resume in the Progressing condition, which stops or restarts the progress deadline. */
  async #checkPausedConditions(): Promise<void> {
    const deployment = this.#deployment
    const progressing = findCondition(deployment, 'Progressing')
    if (!hasDeadline(deployment) || progressing?.reason === 'ProgressDeadlineExceeded') return
    const isPaused = progressing?.reason === 'DeploymentPaused'
    if (isPaused === Boolean(deployment.spec?.paused)) return
    const condition: DeploymentCondition = isPaused
      ? { type: 'Progressing', status: 'Unknown', reason: 'DeploymentResumed', message: 'Deployment is resumed' }
      : { type: 'Progressing', status: 'Unknown', reason: 'DeploymentPaused', message: 'Deployment is paused' }
    const status = { ...deployment.status, conditions: setCondition(deployment.status?.conditions, condition, this.#view.clock.now()) }
    this.#deployment = await this.#deployments().updateStatus({ ...deployment, status })
  }

  async #rollBack(sets: readonly ReplicaSet[], requested: bigint): Promise<void> {
    const newSet = await this.#getNewReplicaSet(sets, true)
    const old = sets.filter((set) => set.metadata.uid !== newSet?.metadata.uid)
    const { deployment, event } = rollBack(this.#deployment, [...old, ...(newSet ? [newSet] : [])], requested)
    await this.#deployments().update(deployment)
    this.#recordEvent(...event)
  }

  async #resize(sets: readonly ReplicaSet[]): Promise<Outcome | void> {
    const newSet = await this.#getNewReplicaSet(sets, false)
    const old = sets.filter((set) => set.metadata.uid !== newSet?.metadata.uid)
    const sized = await this.#scaleReplicaSets(proportionalScale(this.#deployment, newSet, old), [...old, ...(newSet ? [newSet] : [])])
    if (this.#deployment.spec?.paused) await this.#cleanupDeployment(old)
    return this.#syncStatus(
      sized.find((set) => set.metadata.uid === newSet?.metadata.uid),
      sized,
      'counts',
    )
  }

  async #rolloutRolling(sets: readonly ReplicaSet[]): Promise<Outcome | void> {
    const newSet = await this.#getNewReplicaSet(sets, true)
    if (!newSet) return
    const old = sets.filter((set) => set.metadata.uid !== newSet.metadata.uid)
    const all = [...old, newSet]
    const replicas = newSetReplicas(this.#deployment, newSet, all)
    const grow = replicas === replicasOf(newSet) ? [] : [{ set: newSet, replicas }]
    const steps = grow.length > 0 ? grow : shrinkOldSets(this.#deployment, old, newSet)
    const sized = await this.#scaleForRollout(steps, all, newSet)
    return this.#finish(sized, newSet)
  }

  /** Starts new pods only after all old pods have stopped. */
  async #rolloutRecreate(sets: readonly ReplicaSet[]): Promise<Outcome | void> {
    const present = await this.#getNewReplicaSet(sets, false)
    const old = sets.filter((set) => set.metadata.uid !== present?.metadata.uid)
    const down = old.filter((set) => replicasOf(set) > 0).map((set) => ({ set, replicas: 0 }))
    if (down.length > 0) {
      const sized = await this.#scaleForRollout(down, sets, present)
      return this.#syncStatus(present, sized)
    }
    if (this.#oldPodsRunning(old)) return this.#syncStatus(present, sets)
    const newSet = present ?? (await this.#getNewReplicaSet(sets, true))
    if (!newSet) return
    const wanted = this.#deployment.spec?.replicas ?? 1
    const steps = replicasOf(newSet) === wanted ? [] : [{ set: newSet, replicas: wanted }]
    const sized = await this.#scaleForRollout(steps, [...old, newSet], newSet)
    return this.#finish(sized, newSet)
  }

  /** Writes the status even if scaling fails, so that a rollout that is always rejected still exceeds its progress deadline. */
  async #scaleForRollout(steps: readonly Scale[], all: readonly ReplicaSet[], newSet: ReplicaSet | undefined): Promise<ReplicaSet[]> {
    try {
      return await this.#scaleReplicaSets(steps, all)
    } catch (error) {
      // A conflict means that `all` is outdated, and the retry will see newer ReplicaSets.
      if (!hasReason(error, 'Conflict')) await this.#syncStatus(newSet, all)
      throw error
    }
  }

  #oldPodsRunning(old: readonly ReplicaSet[]): boolean {
    const pods = this.#view.lister<Pod>(resources.pods)
    return old.some((set) => pods.by(ownerIndex, set.metadata.uid ?? '').some((pod) => !isPodFinished(pod)))
  }

  async #finish(sized: readonly ReplicaSet[], newSet: ReplicaSet): Promise<Outcome | void> {
    const present = sized.find((set) => set.metadata.uid === newSet.metadata.uid)
    const status = deploymentStatus(this.#deployment, present, sized, this.#view.clock.now())
    if (isComplete(this.#deployment, status)) await this.#cleanupDeployment(sized.filter((set) => set !== present))
    return this.#syncStatus(present, sized)
  }

  /**
   * Returns the new ReplicaSet, and creates it if it is missing and `create` is set. It also syncs the revision annotations of the
   * ReplicaSet and the Deployment.
   */
  async #getNewReplicaSet(sets: readonly ReplicaSet[], create: boolean): Promise<ReplicaSet | undefined> {
    const existing = findNewReplicaSet(this.#deployment, sets)
    const revision = nextRevision(sets.filter((set) => set !== existing))
    if (!existing) {
      if (!create) return undefined
      return this.#create(revision, sets)
    }
    const next = annotationsFor(this.#deployment, existing, revision)
    const minReadySeconds = this.#deployment.spec?.minReadySeconds
    let set = existing
    if (!sameJson(next, existing.metadata.annotations ?? {}) || (existing.spec?.minReadySeconds ?? 0) !== (minReadySeconds ?? 0)) {
      set = await this.#sets().update({
        ...existing,
        metadata: { ...existing.metadata, annotations: next },
        spec: { ...existing.spec, selector: existing.spec?.selector ?? {}, minReadySeconds },
      })
    }
    await this.#recordRevision(revisionOf(set), 'FoundNewReplicaSet', `Found new replica set "${set.metadata.name}"`, false)
    return set
  }

  async #create(revision: bigint, sets: readonly ReplicaSet[]): Promise<ReplicaSet> {
    const made = makeReplicaSet(this.#deployment, revision)
    const spec = made.spec ?? { selector: {} }
    made.spec = { ...spec, replicas: newSetReplicas(this.#deployment, made, [...sets, made]) }
    let set: ReplicaSet
    try {
      set = await this.#sets().create(made)
    } catch (error) {
      if (hasReason(error, 'AlreadyExists')) return this.#afterCollision(made, error)
      // Creates are expected to fail in a terminating namespace.
      if (!isNamespaceTerminatingError(error))
        await this.#recordCreateFailure(`Failed to create new replica set "${made.metadata.name}": ${messageOf(error)}`)
      throw error
    }
    if (replicasOf(set) > 0)
      this.#recordEvent('Normal', 'ScalingReplicaSet', `Scaled up replica set ${set.metadata.name} from 0 to ${replicasOf(set)}`)
    await this.#recordRevision(revision, 'NewReplicaSetCreated', `Created new replica set "${set.metadata.name}"`, true)
    return set
  }

  /**
   * Handles AlreadyExists. If the existing ReplicaSet is this Deployment's and the cache was stale, it is returned. Otherwise,
   * collisionCount is incremented so that the retry uses another hash.
   */
  async #afterCollision(made: ReplicaSet, error: unknown): Promise<ReplicaSet> {
    const other = await this.#sets().get(made.metadata.namespace ?? '', made.metadata.name ?? '')
    if (isControlledBy(other, this.#deployment) && sameTemplate(other.spec?.template, this.#deployment.spec?.template)) return other
    const status = { ...this.#deployment.status, collisionCount: (this.#deployment.status?.collisionCount ?? 0) + 1 }
    await this.#deployments().updateStatus({ ...this.#deployment, status })
    throw error
  }

  /**
   * Sets the revision annotation and the Progressing condition. `always` overwrites an existing condition. One status update writes both,
   * so the annotation does not increment the generation.
   */
  async #recordRevision(revision: bigint, reason: string, message: string, always: boolean): Promise<void> {
    const { metadata, status, spec } = this.#deployment
    const isNumbered = metadata.annotations?.[annotations.revision] === String(revision)
    const isNoted = !hasDeadline(this.#deployment) || (!always && status?.conditions?.some((each) => each.type === 'Progressing'))
    if (isNumbered && isNoted) return
    const condition: DeploymentCondition = { type: 'Progressing', status: 'True', reason, message }
    const noteOn = (found: Deployment) => {
      const conditions = isNoted ? found.status?.conditions : setCondition(found.status?.conditions, condition, this.#view.clock.now())
      return this.#deployments().updateStatus({
        ...found,
        metadata: { ...found.metadata, annotations: { ...found.metadata.annotations, [annotations.revision]: String(revision) } },
        status: { ...found.status, ...(conditions ? { conditions } : {}) },
      })
    }
    try {
      this.#deployment = await noteOn(this.#deployment)
    } catch (error) {
      if (!always || !hasReason(error, 'Conflict')) throw error
      // Retry now with a live read, because the next reconcile would not know that the ReplicaSet is new. Leave a newer spec to that
      // reconcile.
      const noted = await noteOn(await this.#deployments().get(metadata.namespace ?? '', metadata.name ?? ''))
      this.#deployment = { ...noted, spec, metadata: { ...noted.metadata, generation: metadata.generation } }
    }
  }

  async #recordCreateFailure(message: string): Promise<void> {
    this.#recordEvent('Warning', 'ReplicaSetCreateError', message)
    if (!hasDeadline(this.#deployment)) return
    const condition: DeploymentCondition = {
      type: 'Progressing',
      status: 'False',
      reason: 'ReplicaSetCreateError',
      message,
    }
    const status = {
      ...this.#deployment.status,
      conditions: setCondition(this.#deployment.status?.conditions, condition, this.#view.clock.now()),
    }
    await this.#deployments().updateStatus({ ...this.#deployment, status })
  }

  /** Scales the ReplicaSets in `steps` and updates their replica annotations. Returns all ReplicaSets, oldest first. */
  async #scaleReplicaSets(steps: readonly Scale[], all: readonly ReplicaSet[]): Promise<ReplicaSet[]> {
    const size = sizeAnnotations(this.#deployment)
    const target = new Map(steps.map(({ set, replicas }) => [set.metadata.uid, replicas]))
    const sized = await Promise.all(
      all.map(async (set) => {
        const replicas = target.get(set.metadata.uid)
        if (replicas === undefined) return set
        const metadata = { ...set.metadata, annotations: { ...set.metadata.annotations, ...size } }
        if (replicas === replicasOf(set) && sameJson(metadata, set.metadata)) return set
        const updated = await this.#sets().update({ ...set, metadata, spec: { ...set.spec, selector: set.spec?.selector ?? {}, replicas } })
        if (replicas !== replicasOf(set)) {
          const direction = replicas > replicasOf(set) ? 'up' : 'down'
          this.#recordEvent(
            'Normal',
            'ScalingReplicaSet',
            `Scaled ${direction} replica set ${set.metadata.name} from ${replicasOf(set)} to ${replicas}`,
          )
        }
        return updated
      }),
    )
    return sized.sort(byAge)
  }

  async #cleanupDeployment(old: readonly ReplicaSet[]): Promise<void> {
    await Promise.all(
      replicaSetsToCleanUp(this.#deployment, old, revisionOf).map(async (set) => {
        await ignoreNotFound(
          this.#sets().delete(set.metadata.namespace ?? '', set.metadata.name ?? '', { preconditions: { uid: set.metadata.uid } }),
        )
      }),
    )
  }

  /** Writes the status. Pass 'counts' to leave the Progressing condition alone, because scaling or pausing is not rollout progress. */
  async #syncStatus(newSet: ReplicaSet | undefined, sets: readonly ReplicaSet[], what?: 'counts'): Promise<Outcome | void> {
    const deployment = this.#deployment
    const nowMs = this.#view.clock.now()
    const plain = deploymentStatus(deployment, newSet, sets, nowMs)
    const status = what === 'counts' ? plain : withProgress(deployment, plain, newSet, sets, nowMs)
    if (!sameJson(status, deployment.status)) await this.#deployments().updateStatus({ ...deployment, status })
    const left = deadlineMs(deployment, status, nowMs)
    if (left === undefined || left === 0 || totalReplicas(sets) === 0) return undefined
    // Add one second, so that the deadline has passed when the reconcile runs.
    return { requeueAfterMs: left + 1000 }
  }

  #deployments() {
    return this.#view.client.resource<Deployment>(resources.deployments)
  }

  #sets() {
    return this.#view.client.resource<ReplicaSet>(resources.replicaSets)
  }

  #recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#view.events.event({ ...this.#deployment, apiVersion: 'apps/v1', kind: 'Deployment' }, type, reason, message)
  }
}
