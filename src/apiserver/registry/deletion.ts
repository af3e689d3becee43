/** Applies DeleteOptions: preconditions, grace periods and the propagation policy. */
import { conflict } from '../../api/status.js'
import type { ResourceInfo } from '../../api/kinds.js'
import type { UnknownObject } from '../../api/object.js'
import { timestamp } from '../../base/clock.js'
import type { Strategy, StrategyContext } from './strategy.js'

export interface DeletionOptions {
  readonly gracePeriodSeconds?: number
  readonly propagationPolicy?: 'Orphan' | 'Background' | 'Foreground'
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string }
}

export function assertPreconditions(info: ResourceInfo, old: UnknownObject, { preconditions }: DeletionOptions): void {
  const { uid, resourceVersion, name = '' } = old.metadata
  // This upstream error names the kind instead of the resource, except for Namespaces and CRDs, which have their own delete code.
  const of = { group: info.group, resource: ['Namespace', 'CustomResourceDefinition'].includes(info.kind) ? info.resource : info.kind }
  const differs = (what: string, wanted: string, found = '') =>
    `the ${what} in the precondition (${wanted}) does not match the ${what} in record (${found}). The object might have been`
  if (preconditions?.uid && preconditions.uid !== uid)
    throw conflict(of, name, `${differs('UID', preconditions.uid, uid)} deleted and then recreated`)
  if (preconditions?.resourceVersion && preconditions.resourceVersion !== resourceVersion) {
    throw conflict(of, name, `${differs('ResourceVersion', preconditions.resourceVersion, resourceVersion)} modified`)
  }
}

/** Sets the finalizer that makes the garbage collector orphan dependents or delete them in the foreground. */
function setDeletionFinalizers({ metadata }: UnknownObject, policy: DeletionOptions['propagationPolicy']): void {
  if (policy === undefined) return
  const others = (metadata.finalizers ?? []).filter((finalizer) => finalizer !== 'orphan' && finalizer !== 'foregroundDeletion')
  const wanted = policy === 'Orphan' ? ['orphan'] : policy === 'Foreground' ? ['foregroundDeletion'] : []
  const finalizers = [...others, ...wanted]
  // If the same finalizers remain, they keep their order.
  const before = new Set(metadata.finalizers)
  if (new Set(finalizers).size === before.size && finalizers.every((finalizer) => before.has(finalizer))) return
  if (finalizers.length > 0) metadata.finalizers = finalizers
  else delete metadata.finalizers
}

/** Returns the propagation policy. If the client sets none, an existing finalizer takes precedence over the kind's default. */
function policyOf(
  { metadata }: UnknownObject,
  { isOwner, defaultDeletionPolicy: standard }: Strategy,
  { propagationPolicy: asked }: DeletionOptions,
): DeletionOptions['propagationPolicy'] {
  if (isOwner === false) return 'Background'
  const isDecided = metadata.finalizers?.some((finalizer) => finalizer === 'orphan' || finalizer === 'foregroundDeletion')
  return asked ?? (isDecided ? undefined : standard)
}

/** Returns the requested grace period for an object that is already terminating. A negative value means one second. */
function requestedGracePeriod(before: number, requested = before): number {
  return requested < 0 ? 1 : requested
}

/** Sets deletionTimestamp, deletionGracePeriodSeconds and the garbage collection finalizers. */
export function markDeletion(object: UnknownObject, strategy: Strategy, options: DeletionOptions, context: StrategyContext): void {
  const { metadata } = object
  if (metadata.deletionTimestamp && strategy.holdsDeletion?.(object)) return
  const before = metadata.deletionGracePeriodSeconds ?? 0
  const isTerminating = metadata.deletionTimestamp !== undefined && before > 0
  const period = isTerminating
    ? requestedGracePeriod(before, options.gracePeriodSeconds)
    : (strategy.gracePeriod?.(object, options.gracePeriodSeconds) ?? 0)
  // A repeated delete has no effect, even on the propagation policy, unless it shortens the grace period.
  if (isTerminating && period >= before) return
  if (metadata.deletionTimestamp || !strategy.ignoresFirstPolicy) setDeletionFinalizers(object, policyOf(object, strategy, options))
  if (metadata.deletionTimestamp && period >= before) {
    // The first deletion of a Namespace sets no grace period.
    if (metadata.finalizers?.length) metadata.deletionGracePeriodSeconds ??= 0
    return
  }
  const now = context.clock.now()
  const from = metadata.deletionTimestamp ? Date.parse(metadata.deletionTimestamp) - before * 1000 : now
  const isNew = !metadata.deletionTimestamp
  const end = from + period * 1000
  metadata.deletionTimestamp = timestamp(Math.max(end, now))
  // If the shortened period has already passed, keep one second, so that the kubelet must still confirm the deletion.
  metadata.deletionGracePeriodSeconds = end < now ? Math.min(period, 1) : period
  if (!isNew) return
  if ((metadata.generation ?? 0) > 0 && strategy.countsDeletion !== false) metadata.generation = (metadata.generation ?? 0) + 1
  strategy.prepareForDeletion?.(object, context)
}

/** Copies an object just deeply enough to set top-level fields of its metadata and status. */
export function copyForDeletion(old: UnknownObject): UnknownObject {
  const { metadata, status } = old
  return { ...old, metadata: { ...metadata }, ...(typeof status === 'object' ? { status: { ...status } } : {}) }
}

export function withDeletionRevision(old: UnknownObject, revision: number): UnknownObject {
  return { ...old, metadata: { ...old.metadata, resourceVersion: String(revision) } }
}
