/** Cron schedules: an accepted schedule fires at a real time in the future, and skips no earlier match. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { CronError, parseSchedule } from '../../../../src/api/cron/parse.js'
import { joined, oneOf, sequence } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

/** Shortly before clock changes: at 2 a.m., at midnight, by half an hour, and by a whole day (Samoa). */
const instants = ['2026-03-07T12:00:00Z', '2026-09-05T12:00:30Z', '2026-10-03T12:00:00Z', '2011-12-29T12:00:00Z'].map(Date.parse)

function field(min: number, max: number, names = '*') {
  const value = fc.integer({ min, max })
  const range = fc.tuple(value, value).map((ends) => ends.sort((a, b) => a - b).join('-'))
  const part = fc.oneof(oneOf('* ?'), oneOf(names), value.map(String), range)
  return joined(sequence(part, oneOf('   /2 /15')), ',', 2)
}

const fields = sequence(
  field(0, 59),
  ' ',
  field(0, 23),
  ' ',
  field(1, 31),
  ' ',
  field(1, 12, 'jan FEB-oct'),
  ' ',
  field(0, 6, 'sun mon-fri'),
)
const every = sequence('@every ', joined(sequence(fc.nat(99), oneOf(' .5'), oneOf('ns us ms s m h')), '', 3))
const zone = sequence(oneOf('TZ= CRON_TZ='), oneOf('UTC America/New_York America/Santiago Australia/Lord_Howe Pacific/Apia'), ' ')

export const target: Target = {
  run(bytes) {
    const text = bytes.toString()
    const schedule = attempt(CronError, () => parseSchedule(text))
    if (schedule === rejected) return
    const now = instants[bytes.length % instants.length] as number
    const next = schedule.next(now)
    if (next === undefined) return
    assert.ok(new Date(next).getTime() > now, `the next time is ${next}`)
    if (!text.includes('@every') && !text.includes('TZ')) assert.equal(schedule.next(Math.floor((now + next) / 2) - 1), next)
  },
  valid: sequence(fc.oneof(fc.constant(''), zone), fc.oneof(fields, fields, every, oneOf('@yearly @monthly @weekly @daily @hourly'))),
  findings: {
    'a day that the time zone skips': 'TZ=Pacific/Apia @weekly',
    'a malformed duration of many parts': `@every ${'111s'.repeat(40)}x`,
    'a duration that overflows': `@every ${'9'.repeat(20)}h`,
  },
}
