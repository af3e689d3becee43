import { cloneJson } from '../../api/clone-json.js'
import { findCondition, isReady } from '../../api/conditions.js'
import type { UnknownObject } from '../../api/object.js'
import { badRequest, conflict, forbidden, hasReason, ignoreNotFound, invalid, StatusError, tooManyRequests } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import { type Clock, timestamp } from '../../base/clock.js'
import type { DeleteOptions } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import { setPodCondition } from '../registry/core/pod-conditions.js'
import { assertDeleteOptions, policyOfOrphaning, unsafeOptionError } from '../rest/deletion-options.js'
import type { VirtualResource } from './virtual-resource.js'

const triesMax = 10
/** More disrupted pods than this in one budget mean that its controller is not working. */
const disruptedPodsMax = 2000

/** Returns the response to a request that changed `pod`. With its resourceVersion, a client can wait until its cache has the change. */
function success({ metadata: { resourceVersion } }: UnknownObject): UnknownObject {
  return { kind: 'Status', apiVersion: 'v1', metadata: { resourceVersion }, status: 'Success', code: 201 }
}

/** Serves pods/eviction, which deletes a pod only if its PodDisruptionBudget allows it. */
export function podEviction(access: ServerAccess, clock: Clock): VirtualResource {
  const pods = access.client.resource<Pod>(resources.pods)
  const budgets = access.lister<PodDisruptionBudget>(resources.podDisruptionBudgets)
  return {
    resource: resources.pods,
    subresource: 'eviction',
    formerVersions: ['policy/v1beta1'],
    async create(object, { namespace, name, dryRun, validateAdmission, updateParent, deleteParent }) {
      if (object.metadata?.name !== name) throw badRequest('name in URL does not match name in Eviction object')
      const given = deleteOptions(object, dryRun)
      await validateAdmission()
      const end = async (options: DeleteOptions): Promise<UnknownObject> => {
        if (options.dryRun) return success(await deleteParent(options))
        const { metadata } = await updateParent((old) => {
          assertPreconditions(old as unknown as Pod, options)
          return markEvicted(old as unknown as Pod, timestamp(clock.now())) as unknown as UnknownObject
        })
        // Adding the condition changed the resourceVersion, so update the precondition.
        const { preconditions = {} } = options
        const resourceVersion = preconditions.resourceVersion && metadata.resourceVersion
        return success(await deleteParent(resourceVersion ? { ...options, preconditions: { ...preconditions, resourceVersion } } : options))
      }
      const isRetriableConflict = (error: unknown) => !given.preconditions?.resourceVersion && hasReason(error, 'Conflict')
      for (let tries = 1; ; tries++) {
        const pod = await pods.get(namespace, name)
        if (!canIgnorePdb(pod)) {
          const matching = budgets.list(namespace).filter((budget) => labelSelectorOf(budget.spec?.selector).matches(pod.metadata.labels))
          if (matching.length > 1) throw tooManyBudgets()
          const [budget] = matching
          if (budget && canEvictUnhealthy(pod, budget))
            return end(withVersionPrecondition(given, pod)).catch((error: unknown) => {
              throw isRetriableConflict(error) ? unsettled(budget) : error
            })
          if (budget) await checkAndDecrement(access, clock, budget.metadata.name ?? '', pod, given.dryRun ?? false)
          return end(given)
        }
        try {
          return await end(hasEnded(pod) ? given : withVersionPrecondition(given, pod))
        } catch (error) {
          // The pod may have started running, so check the budgets again.
          if (!isRetriableConflict(error) || tries >= triesMax) throw error
        }
      }
    },
  }
}

/** Adds a resourceVersion precondition, so that the pod is deleted only in the state that was checked. */
function withVersionPrecondition(options: DeleteOptions, { metadata }: Pod): DeleteOptions {
  const { preconditions } = options
  if (preconditions?.resourceVersion || !metadata.resourceVersion) return options
  return { ...options, preconditions: { ...preconditions, resourceVersion: metadata.resourceVersion } }
}

function assertPreconditions({ metadata }: Pod, { preconditions = {} }: DeleteOptions): void {
  const rejection = (what: string, wanted: string, found = '', since = '') =>
    conflict(
      { group: '', resource: 'Pod' },
      metadata.name ?? '',
      `the ${what} in the precondition (${wanted}) does not match the ${what} in record (${found}). The object might have been ${since}`,
    )
  const { uid, resourceVersion } = preconditions
  if (uid && uid !== metadata.uid) throw rejection('UID', uid, metadata.uid, 'deleted and then recreated')
  if (resourceVersion && resourceVersion !== metadata.resourceVersion)
    throw rejection('ResourceVersion', resourceVersion, metadata.resourceVersion, 'modified')
}

/** Adds the DisruptionTarget condition, which lets controllers distinguish an eviction from a failure (KEP-3329). */
function markEvicted(old: Pod, now: string): Pod {
  const pod = cloneJson(old)
  const condition = { type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI', message: 'Eviction API: evicting' }
  setPodCondition((pod.status ??= {}), condition, now)
  return pod
}

/** Upstream returns a plain 500 without a reason. */
function tooManyBudgets(): StatusError {
  const message = 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.'
  return new StatusError({ kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, code: 500 })
}

function deleteOptions(object: UnknownObject, dryRun: boolean): DeleteOptions {
  const given = (object['deleteOptions'] ?? {}) as Omit<DeleteOptions, 'dryRun'> & { dryRun?: string[]; orphanDependents?: boolean }
  if ('ignoreStoreReadErrorWithClusterBreakingPotential' in given && given.ignoreStoreReadErrorWithClusterBreakingPotential)
    throw invalid({ group: 'policy', kind: 'Eviction' }, object.metadata.name ?? '', [
      unsafeOptionError('can not be set for pod eviction, try after removing the option', 'deleteOptions.'),
    ])
  assertDeleteOptions(given)
  const { gracePeriodSeconds, propagationPolicy = policyOfOrphaning(given.orphanDependents), preconditions } = given
  return {
    ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
    ...(propagationPolicy ? { propagationPolicy } : {}),
    ...(preconditions ? { preconditions } : {}),
    dryRun: dryRun || (given.dryRun?.length ?? 0) > 0,
  }
}

/** Pending, finished and terminating pods can be evicted regardless of budgets. */
const canIgnorePdb = (pod: Pod) => hasEnded(pod) || pod.status?.phase === 'Pending'

const hasEnded = ({ metadata, status }: Pod) =>
  metadata.deletionTimestamp !== undefined || status?.phase === 'Succeeded' || status?.phase === 'Failed'

/** Returns true if unhealthyPodEvictionPolicy allows evicting this unready pod without using the budget (KEP-3017). */
function canEvictUnhealthy(pod: Pod, { spec, status }: PodDisruptionBudget): boolean {
  if (isReady(pod)) return false
  if (spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow') return true
  return (status?.desiredHealthy ?? 0) > 0 && (status?.currentHealthy ?? 0) >= (status?.desiredHealthy ?? 0)
}

/** Decrements disruptionsAllowed or rejects the eviction. Compare-and-swap keeps two evictions from using the same disruption. */
async function checkAndDecrement(access: ServerAccess, clock: Clock, name: string, pod: Pod, dryRun: boolean): Promise<void> {
  const client = access.client.resource<PodDisruptionBudget>(resources.podDisruptionBudgets)
  const namespace = pod.metadata.namespace ?? ''
  for (let tries = 0; tries < triesMax; tries++) {
    const budget = await ignoreNotFound(client.get(namespace, name))
    if (!budget) return
    const next = spent(budget, pod.metadata.name ?? '', timestamp(clock.now()))
    if (dryRun) return
    try {
      await client.updateStatus(next)
      return
    } catch (error) {
      if (!hasReason(error, 'Conflict')) throw error
    }
  }
  throw tooManyRequests('Cannot update the PodDisruptionBudget because of too many concurrent updates. Try again.', 10)
}

function spent(budget: PodDisruptionBudget, podName: string, now: string): PodDisruptionBudget {
  const { status, metadata } = budget
  const allowed = status?.disruptionsAllowed ?? 0
  const rejection = (why: string) => {
    const error = forbidden({ group: 'policy', resource: 'poddisruptionbudgets' }, metadata.name ?? '', why)
    const message = `The disruption budget ${metadata.name} does not allow evicting pods currently: ${why}`
    error.status.details = { ...error.status.details, causes: [{ reason: 'DisruptionBudget', message }] }
    return error
  }
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0)) throw unsettled(budget)
  if (allowed < 0) throw rejection('pdb disruptions allowed is negative')
  if (Object.keys(status?.disruptedPods ?? {}).length > disruptedPodsMax)
    throw rejection('DisruptedPods map too big - too many evictions not confirmed by PDB controller')
  if (allowed === 0) {
    const needs = `needs ${status?.desiredHealthy ?? 0} healthy pods and has ${status?.currentHealthy ?? 0} currently`
    throw overBudget(`The disruption budget ${metadata.name} ${needs}`, 0)
  }
  const left = allowed - 1
  return {
    ...budget,
    status: {
      ...status,
      expectedPods: status?.expectedPods ?? 0,
      currentHealthy: status?.currentHealthy ?? 0,
      desiredHealthy: status?.desiredHealthy ?? 0,
      disruptionsAllowed: left,
      disruptedPods: { ...status?.disruptedPods, [podName]: now },
      conditions: left > 0 ? status?.conditions : exhausted(budget, now),
    },
  }
}

function exhausted({ status, metadata }: PodDisruptionBudget, now: string) {
  const type = 'DisruptionAllowed'
  const old = findCondition({ status }, type)
  const condition = {
    type,
    status: 'False',
    reason: 'InsufficientPods',
    message: '',
    observedGeneration: metadata.generation ?? 0,
    lastTransitionTime: old?.status === 'False' ? old.lastTransitionTime : now,
  }
  return [...(status?.conditions ?? []).filter((other) => other.type !== type), condition]
}

const unsettled = ({ metadata }: PodDisruptionBudget) =>
  overBudget(`The disruption budget ${metadata.name} is still being processed by the server.`, 10)

function overBudget(why: string, retryAfterSeconds: number): StatusError {
  const { status } = tooManyRequests("Cannot evict pod as it would violate the pod's disruption budget.", retryAfterSeconds)
  const causes = [{ reason: 'DisruptionBudget', message: why }]
  return new StatusError({ ...status, details: { ...(retryAfterSeconds > 0 ? { retryAfterSeconds } : {}), causes } })
}

/** Serves the legacy `bindings` resource, an alias of pods/binding. */
export function podBindings(access: ServerAccess): VirtualResource {
  const pods = access.client.resource<Pod>(resources.pods)
  return {
    resource: { group: '', version: 'v1', resource: 'bindings' },
    subresource: '',
    async create(object, { namespace, dryRun }) {
      // Here the uid belongs to the new Binding, so it is not a precondition on the pod.
      const { uid: _, ...metadata } = object.metadata ?? {}
      return pods.createSubresource<object, UnknownObject>(namespace, metadata.name ?? '', 'binding', { ...object, metadata }, { dryRun })
    },
  }
}
