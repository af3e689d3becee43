/** Computes which run of a CronJob is due and when to requeue. Times are in Unix milliseconds. */
import { copiedAtAnnotation } from '../../api/at-rest.js'
import type { Schedule } from '../../api/cron/schedule.js'
import type { CronJob } from '../../api/types/batch-v1.js'

/** Delays the requeue slightly to allow for clock skew (upstream's nextScheduleDelta). */
const nextScheduleDeltaMs = 100
/** More missed runs than this suggest a wrong schedule or clock, and cause a warning event. */
const manyMissed = 100

export type Due =
  | { readonly kind: 'none' }
  | { readonly kind: 'due'; readonly atMs: number; readonly tooMany: boolean }
  /** The schedule never fires, for example because it specifies February 31. */
  | { readonly kind: 'never' }

interface Missed {
  /** The time from which runs count as missed: the last run, the creation, the start of a copy, or the start of the deadline window. */
  readonly sinceMs: number
  readonly latestMs?: number
  readonly count: number
}

/** Returns the most recent scheduled time that has not run yet. Older missed runs are skipped. */
export function dueTime(cronJob: CronJob, schedule: Schedule, nowMs: number): Due {
  const missed = missedTimes(cronJob, schedule, nowMs, true)
  if (!missed) return { kind: 'never' }
  if (missed.latestMs === undefined || missed.latestMs > nowMs) return { kind: 'none' }
  return { kind: 'due', atMs: missed.latestMs, tooMany: missed.count > manyMissed }
}

/** Returns the delay until the next scheduled run, or undefined if there is none. */
export function msUntilNext(cronJob: CronJob, schedule: Schedule, nowMs: number): number | undefined {
  const missed = missedTimes(cronJob, schedule, nowMs, false)
  const fromMs = missed ? (missed.latestMs ?? (missed.count === 0 ? missed.sinceMs : nowMs)) : nowMs
  const next = schedule.next(fromMs)
  return next === undefined ? undefined : Math.max(0, next + nextScheduleDeltaMs - nowMs)
}

/** Estimates the number of missed runs from the first interval, to avoid iterating over a year of one-minute runs. */
function missedTimes(cronJob: CronJob, schedule: Schedule, nowMs: number, withDeadline: boolean): Missed | undefined {
  let sinceMs = Date.parse(cronJob.status?.lastScheduleTime ?? cronJob.metadata.creationTimestamp ?? '')
  const copiedAtMs = Date.parse(cronJob.metadata.annotations?.[copiedAtAnnotation] ?? '')
  // A later time comes from another clock, with a manifest that was exported from a copy.
  if (copiedAtMs > sinceMs && copiedAtMs <= nowMs) sinceMs = copiedAtMs
  const deadline = cronJob.spec.startingDeadlineSeconds
  if (withDeadline && deadline !== undefined) sinceMs = Math.max(sinceMs, nowMs - deadline * 1000)
  const first = schedule.next(sinceMs)
  if (first === undefined) return undefined
  if (nowMs < first) return { sinceMs, count: 0 }
  const second = schedule.next(first)
  if (second === undefined || nowMs < second) return { sinceMs, latestMs: first, count: 0 }
  const apartMs = second - first
  const count = Math.floor((nowMs - first) / apartMs) + 1
  return { sinceMs, count, latestMs: latestBefore(schedule, nowMs, first, apartMs) }
}

/**
 * Returns the last scheduled time between `first` and `nowMs`. Intervals can be uneven, so the search window doubles until it contains one.
 */
function latestBefore(schedule: Schedule, nowMs: number, first: number, apartMs: number): number {
  for (let back = 2 * apartMs; ; back *= 2) {
    const fromMs = Math.max(first, nowMs - back)
    let latest = fromMs === first ? first : undefined
    for (let at = schedule.next(fromMs); at !== undefined && at <= nowMs; at = schedule.next(at)) latest = at
    if (latest !== undefined) return latest
  }
}
