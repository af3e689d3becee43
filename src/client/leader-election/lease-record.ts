/** Pure functions that interpret a Lease and build its next spec. */
import type { Lease, LeaseSpec } from '../../api/types/coordination-v1.js'
import { microTimestamp } from '../../base/clock.js'

/** A Lease with the local monotonic time of its last observed change. Its own timestamps come from other clocks. */
export interface Observed {
  readonly lease: Lease
  readonly atMs: number
}

export interface Candidate {
  readonly identity: string
  readonly leaseDurationMs: number
}

/** Returns the observation after reading `lease`. The time advances only if the spec changed. */
export function observe(before: Observed | undefined, lease: Lease, monotonicMs: number): Observed {
  const isSame = before !== undefined && JSON.stringify(before.lease.spec ?? {}) === JSON.stringify(lease.spec ?? {})
  return { lease, atMs: isSame ? before.atMs : monotonicMs }
}

export function holderOf(lease: Lease | undefined): string {
  return lease?.spec?.holderIdentity ?? ''
}

/** Returns whether the Lease has a holder and has not expired. */
export function isHeld(observed: Observed, monotonicMs: number): boolean {
  return holderOf(observed.lease) !== '' && monotonicMs < freeAtMs(observed)
}

/** Returns the time at which the Lease expires unless it changes. */
export function freeAtMs({ lease, atMs }: Observed): number {
  return atMs + (lease.spec?.leaseDurationSeconds ?? 0) * 1000
}

/** Returns the spec that acquires or renews the Lease. */
export function heldSpec(candidate: Candidate, before: LeaseSpec | undefined, nowMs: number): LeaseSpec {
  const now = microTimestamp(nowMs)
  const isRenewal = before?.holderIdentity === candidate.identity
  const transitions = before?.leaseTransitions ?? 0
  return {
    ...before,
    holderIdentity: candidate.identity,
    leaseDurationSeconds: Math.floor(candidate.leaseDurationMs / 1000),
    acquireTime: isRenewal ? before.acquireTime : now,
    renewTime: now,
    leaseTransitions: isRenewal || before === undefined ? transitions : transitions + 1,
  }
}

/** Returns the spec that releases the Lease, which has no holder and a minimal duration. */
export function releasedSpec(before: LeaseSpec | undefined, nowMs: number): LeaseSpec {
  const now = microTimestamp(nowMs)
  return { ...before, holderIdentity: '', leaseDurationSeconds: 1, acquireTime: now, renewTime: now }
}
