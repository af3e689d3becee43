/** Follows a leader's Lease from the loss of its holder until another replica holds it. */
import { virtualIpLease } from '../../lb/virtual-ip/lease.js'
import type { LeaseView, Step } from '../model.js'
import { kubeVipLease } from '../view/leases.js'
import { hostFailure } from '../view/nodes.js'
import type { Picture } from '../view/picture.js'
import { settingOf } from './settings.js'
import { type Detector, hasStopped, type Tracker } from './tracker.js'

/** A renewal that was sent before the failure can still arrive within this time. */
const inFlightMs = 1_000
/** In a local cluster of upstream's components, the new holder's node names itself in the Lease a moment after the takeover. */
const namingMs = 3_000

/** Quorate's virtual IP does not follow its Lease, so virtual-ip.ts tracks it. */
export const leaseFailovers: Detector = (before, now) =>
  before.leases
    .filter((lease) => lease.name !== virtualIpLease.name && lease.holder !== '' && hasLostHolder(lease, before, now))
    .map((lease) => leaseTracker(lease, now))

function hasLostHolder(lease: LeaseView, before: Picture, now: Picture): boolean {
  const current = leaseIn(now, lease.name)
  if (!current) return false
  if (current.holder !== lease.holder || hasStopped(lease.name, lease.node ?? '', before, now)) return true
  return isAbandoned(current, now) && !isAbandoned(lease, before)
}

function leaseIn({ leases }: Picture, name: string): LeaseView | undefined {
  return leases.find((lease) => lease.name === name)
}

function isAbandoned({ node = '', renewedAtMs, durationMs }: LeaseView, { nodes, api, nowMs }: Picture): boolean {
  return hostFailure(nodes.get(node)) !== undefined || (api.state === 'available' && nowMs > renewedAtMs + durationMs)
}

function leaseTracker(lost: LeaseView, start: Picture): Tracker {
  const { name: component } = lost
  // kube-vip has settings with other names.
  const isKubeVip = component === kubeVipLease
  const expiry = {
    id: 'expiry',
    kind: 'reaction',
    title: `The ${isKubeVip ? 'virtual IP' : component} Lease expires`,
    setting: isKubeVip ? undefined : { component, flag: 'leader-elect-lease-duration', value: `${lost.durationMs / 1000}s` },
  } as const
  const takeover = {
    id: 'takeover',
    kind: 'reaction',
    title: isKubeVip ? 'Another node takes the virtual IP' : `A new ${component} leads`,
    setting: isKubeVip ? undefined : settingOf(start.cache, component, 'leader-elect-retry-period', '2s'),
  } as const
  let renewedAtMs = lost.renewedAtMs
  let takenAtMs: number | undefined
  const steps = (now: Picture): Step[] => {
    const lease = leaseIn(now, component)
    if (lease?.holder === lost.holder) renewedAtMs = lease.renewedAtMs
    const dueAtMs = renewedAtMs + lost.durationMs
    const hasExpired = now.nowMs >= dueAtMs
    if (lease?.holder && lease.holder !== lost.holder) takenAtMs ??= now.nowMs
    const awaitsName = lost.node !== undefined && lease?.node === undefined && now.nowMs - (takenAtMs ?? 0) < namingMs
    if (lease?.holder !== lost.holder)
      return [
        { ...expiry, phase: 'done', title: hasExpired ? expiry.title : `The leader releases the ${component} Lease` },
        lease?.holder && !awaitsName
          ? { ...takeover, phase: 'done', detail: `${lease.node ?? lease.holder} holds the Lease.` }
          : { ...takeover, phase: 'running' },
      ]
    if (renewedAtMs > start.nowMs + inFlightMs && !isAbandoned(lease, now))
      return [
        { ...expiry, phase: 'skipped', detail: 'The leader renewed it in time.' },
        { ...takeover, phase: 'skipped' },
      ]
    return [
      { ...expiry, phase: hasExpired ? 'done' : 'running', dueAtMs },
      { ...takeover, phase: hasExpired ? 'running' : 'upcoming' },
    ]
  }
  return { key: `lease/${component}`, steps }
}
