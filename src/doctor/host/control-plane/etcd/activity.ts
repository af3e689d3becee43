/** Decides from the last writes of a fenced cluster whether it was in use when a restore replaced it. It trusts the hosts' clocks. */
import type { LastWrites, Write } from './last-writes.js'
import { latest } from './stored-times.js'

/** The restore took place between these two times. */
export interface RestoreTime {
  readonly beganMs: number
  readonly endedMs: number
}

/**
 * - wrote: it accepted a user's write after the restore.
 * - served: it kept its quorum, and was serving when the restore began.
 * - unclear: it served again after the restore, and has writes that cannot be dated or were not read.
 * - idle: it had stopped before the restore, and has at most the cluster's own writes since.
 */
export type Activity = 'wrote' | 'served' | 'unclear' | 'idle'

/** API servers notice a restore within seconds. */
const fencingMs = 15_000
/** The intervals in which leaders, and in which all kubelets and API servers, renew their Leases. A restore can be quicker than either. */
const renewalMs = { leaders: 2_000, others: 10_000 }

/** These leaders are elected again after a restart. The holder of another Lease can resume it under the same identity. */
const leaderLease = /^leases\/kube-system\/kube-(?:controller-manager|scheduler)$/

/** `keptRunning` is true if a majority of the cluster's members has run since before the restore. */
export function activityOf({ objects, leases, cutRevision }: LastWrites, time: RestoreTime, keptRunning: boolean): Activity {
  const { beganMs, endedMs } = time
  const isAfter = (ms: number | undefined): boolean => ms !== undefined && ms > beganMs
  const isBefore = (ms: number | undefined): boolean => ms !== undefined && ms <= beganMs
  if (objects.some(({ userMs }) => isAfter(userMs))) return 'wrote'
  // Members that have restarted since may have failed just before the restore, so they need a later renewal.
  const sinceMs = beganMs - (keptRunning ? renewalMs.others : renewalMs.leaders)
  const renewed = leases.filter(({ renewedMs = 0 }) => renewedMs > sinceMs)
  // A leader that was elected before the restore, and still renewed its Lease afterward, never lost the API.
  const keptLead = ({ name, acquiredMs }: Write): boolean => leaderLease.test(name) && isBefore(acquiredMs)
  if (renewed.some((lease) => keptLead(lease) || (lease.renewedMs ?? 0) <= endedMs + fencingMs)) return 'served'
  if (renewed.length === 0 && leases.length > 0) return 'idle'
  // Revisions order all writes. A Lease dates its revision exactly, whereas an object can change without a new timestamp.
  const lastRevision = (writes: readonly Write[]): number | undefined => latest(writes.map(({ revision }) => revision))
  const beforeRestore =
    lastRevision(leases.filter(({ renewedMs }) => isBefore(renewedMs))) ??
    lastRevision(objects.filter(({ writtenMs }) => isBefore(writtenMs))) ??
    0
  const undated = lastRevision(objects.filter(({ writtenMs }) => writtenMs === undefined)) ?? 0
  return Math.max(cutRevision, undated) > beforeRestore ? 'unclear' : 'idle'
}

/** Returns the writes that a user may have made, the latest first. A write without a time follows the dated ones that preceded it. */
export function userWrites({ objects, leases }: LastWrites): readonly Write[] {
  const timeOf = ({ userMs, revision }: Write): number =>
    userMs ??
    latest([...objects, ...leases].filter((each) => each.revision < revision).map((each) => each.renewedMs ?? each.writtenMs)) ??
    0
  return objects
    .filter(({ userMs, writtenMs }) => userMs !== undefined || writtenMs === undefined)
    .map((write) => ({ write, ms: timeOf(write) }))
    .sort((a, b) => b.ms - a.ms || b.write.revision - a.write.revision)
    .map(({ write }) => write)
}

/** Returns whether a restored cluster has the last write of a user in the old one. A restore keeps the revision of each key. */
export function hasLastWriteOf(restored: LastWrites, old: LastWrites): boolean {
  const [last] = userWrites(old)
  return !last || restored.objects.some(({ name, revision }) => name === last.name && revision === last.revision)
}
