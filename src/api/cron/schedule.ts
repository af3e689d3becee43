/**
 * Computes the next run of a cron schedule. As in the cron library that Kubernetes uses, a time that daylight saving time skips does not
 * fire, and a repeated time fires twice.
 */
import type { Zone } from './zone.js'

export interface Schedule {
  /** The first time after `afterMs`, or undefined when there is none within five years (31 February). */
  next(afterMs: number): number | undefined
}

/** Implements "@every". The interval is rounded down to whole seconds and is at least one second. */
export function everySchedule(intervalMs: number): Schedule {
  const everyMs = Math.max(1, Math.floor(intervalMs / 1000)) * 1000
  return { next: (afterMs) => Math.floor(afterMs / 1000) * 1000 + everyMs }
}

/** The values of one field that match, and whether the field was left open ("*", "?"). */
export interface Field {
  readonly matches: readonly boolean[]
  readonly open: boolean
}

export interface Fields {
  readonly zone: Zone
  readonly minute: Field
  readonly hour: Field
  readonly day: Field
  readonly month: Field
  readonly weekday: Field
}

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const yearsMax = 5

export function fieldSchedule(fields: Fields): Schedule {
  return {
    next(afterMs) {
      // Start at the next whole second.
      const start = Math.floor(afterMs / 1000) * 1000 + 1000
      const lastYear = fields.zone.wall(start).year + yearsMax
      let at: number | undefined = start
      for (;;) {
        at = toMonth(fields, at, lastYear)
        if (at === undefined) return undefined
        const step: Step = toDay(fields, at)
        at = step.at
        if (!step.again) {
          const found = toMinute(fields, at)
          if (!found.again) return found.at
          at = found.at
        }
      }
    },
  }
}

/** The result of a search step. `again` means that it rolled over into a larger unit, which must be checked again. */
interface Step {
  readonly at: number
  readonly again: boolean
}

/** The first instant from `from` on whose month matches: `from` itself or the start of a month. */
function toMonth({ zone, month }: Fields, from: number, lastYear: number): number | undefined {
  const wall = zone.wall(from)
  if (wall.year > lastYear) return undefined
  if (month.matches[wall.month]) return from
  for (let ahead = 1; ; ahead++) {
    const at = zone.instant([wall.year, wall.month + ahead, 1, 0, 0, 0])
    const there = zone.wall(at)
    if (there.year > lastYear) return undefined
    // The first of the month may have no midnight; its wall time is then still that month's.
    if (month.matches[there.month]) return at
  }
}

function toDay(fields: Fields, from: number): Step {
  const { zone } = fields
  let wall = zone.wall(from)
  if (dayMatches(fields, wall.day, wall.weekday)) return { at: from, again: false }
  let at = zone.instant([wall.year, wall.month, wall.day, 0, 0, 0])
  for (;;) {
    const previous = at
    wall = zone.wall(at)
    at = zone.instant([wall.year, wall.month, wall.day + 1, wall.hour, wall.minute, wall.second])
    wall = zone.wall(at)
    // If midnight does not exist, the time is off by an hour. Move to the hour nearest to midnight.
    if (wall.hour !== 0) at += (wall.hour > 12 ? 24 - wall.hour : -wall.hour) * hourMs
    // A zone can skip a whole day (Pacific/Apia, 30 December 2011). That day's midnight resolves to the day before it.
    if (at <= previous) at = previous + 24 * hourMs
    wall = zone.wall(at)
    if (wall.day === 1) return { at, again: true }
    if (dayMatches(fields, wall.day, wall.weekday)) return { at, again: false }
  }
}

/** If both day fields are restricted, either may match. Otherwise both must match. */
function dayMatches({ day, weekday }: Fields, ofMonth: number, ofWeek: number): boolean {
  const byMonth = day.matches[ofMonth] === true
  const byWeek = weekday.matches[ofWeek] === true
  return day.open || weekday.open ? byMonth && byWeek : byMonth || byWeek
}

function toMinute({ zone, hour, minute }: Fields, from: number): Step {
  let at = from
  let wall = zone.wall(at)
  if (!hour.matches[wall.hour]) {
    at = zone.instant([wall.year, wall.month, wall.day, wall.hour, 0, 0])
    do {
      at += hourMs
      wall = zone.wall(at)
      if (wall.hour === 0) return { at, again: true }
    } while (!hour.matches[wall.hour])
  }
  if (wall.second !== 0) {
    at += minuteMs - wall.second * 1000
    wall = zone.wall(at)
    if (wall.minute === 0) return { at, again: true }
  }
  while (!minute.matches[wall.minute]) {
    at = Math.floor(at / minuteMs) * minuteMs + minuteMs
    wall = zone.wall(at)
    if (wall.minute === 0) return { at, again: true }
  }
  return { at, again: false }
}
