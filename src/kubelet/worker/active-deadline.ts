/** Enforces a pod's `activeDeadlineSeconds`. */
import type { PodEvents } from './pod-events.js'
import { type PodRecord, scheduleSync } from './pod-record.js'

/** Fails the pod if its deadline has passed, and otherwise schedules a sync for that time. */
export function checkDeadline(record: PodRecord, events: PodEvents, nowMs: number): void {
  const seconds = record.pod.spec?.activeDeadlineSeconds
  const startTime = (record.status ?? record.apiPod?.status)?.startTime
  if (seconds === undefined || record.podFailure) return
  const atMs = (startTime ? Date.parse(startTime) : nowMs) + seconds * 1000
  if (atMs > nowMs) return scheduleSync(record, atMs)
  const message = 'Pod was active on the node longer than the specified deadline'
  record.podFailure = { reason: 'DeadlineExceeded', message }
  events.recordEvent(record, 'DeadlineExceeded', message)
}
