import { expect, it } from 'vitest'
import { exported } from '../../copy/read/testdata/files.js'
import { exportTime } from './export-time.js'
import { lineTime } from './line-time.js'
import { logText, savedLogOf } from './saved-log.js'

const at = (time) => Date.parse(`2025-01-02T${time}Z`)
const nowMs = at('16:00:00')
function served(lines, query, startedMs = at('15:00:00')) {
  const run = { podCreatedMs: startedMs, startedMs, finishedMs: undefined }
  return logText({ text: `${lines.join('\n')}\n`, run }, new URLSearchParams(query), nowMs)
}
const pod = (name, state = {}) =>
  exported(
    'v1',
    'Pod',
    name,
    { spec: { containers: [{ name: 'app' }] }, status: { containerStatuses: [{ name: 'app', state }] } },
    { namespace: 'shop' },
  )

it.each([
  ['2025-01-02T17:04:05+02:00 up', true],
  ['2025-01-02 15:04:05.000 UTC [1] LOG:  up', true],
  ['INFO [main] 2025-01-02 15:04:05,000 up', false],
  ['2025/01/02 15:04:05 [error] 7#7: down', false],
  ['E0102 15:04:05.000000       1 main.go:1] down', false],
  ['192.0.2.1 - - [02/Jan/2025:10:04:05 -0500] "GET / HTTP/1.1" 200', true],
  ['1:M 02 Jan 2025 15:04:05.000 * saved 2020-01-01 00:00:00', false],
  ['Jan  2 15:04:05 host cron[1]: up', false],
  ['Jan 02, 2025 3:04:05 PM Main run', false],
  ['{"until":"2030-01-01T00:00:00Z","time":"2025-01-02T15:04:05Z"}', true],
  ['{"ts":1735830245.0}', true],
  ['{"time":1735830245000}', true],
  ['1.735830245e+09\tINFO\tup', true],
])('reads the time of %s', (line, hasZone) => expect(lineTime(line, nowMs)).toEqual({ ms: at('15:04:05'), hasZone }))

it('puts a date without a year into the past', () => {
  expect(lineTime('I1231 23:00:00.000000 up', nowMs)?.ms).toBe(Date.parse('2024-12-31T23:00:00Z'))
})

const stamped = ['2025-01-02T15:00:00.123456789Z één', '2025-01-02T15:59:00.000000000Z two']
it.each([
  ['', 'één\ntwo\n'],
  ['timestamps=true', `${stamped.join('\n')}\n`],
  ['tailLines=1', 'two\n'],
  ['tailLines=0', ''],
  ['sinceSeconds=60', 'two\n'],
  ['sinceTime=2025-01-02T15:30:00Z&limitBytes=2', 'tw'],
  ['limitBytes=4', 'éé'],
])('serves the query "%s"', (query, text) => expect(served(stamped, query)).toBe(text))

it("serves a line with Go's zero time", () => expect(served(['0001-01-01T00:00:00.000000000Z up'], '')).toBe('up\n'))

it('gives a line without a time that of its neighbor', () => {
  const text = served(['banner', '2025-01-02 15:00:01 up', '2025-01-02 15:30:00 failed', '\tat Main.run'], 'timestamps=true')
  expect(text.match(/(?<=T)[\d:]+/g)).toEqual(['15:00:01', '15:00:01', '15:30:00', '15:30:00'])
})

it.each([
  ['east of UTC', '23:00:09', at('15:00:00'), '15:00:09'],
  ['west of UTC', '10:00:09', at('15:00:00'), '15:00:09'],
  ['without its start', '21:29:50', 1, '15:59:50'],
  ['that has been quiet for hours', '11:00:00', 1, '11:00:00'],
])('infers the zone of a log %s', (_, local, startedMs, utc) => {
  expect(served([`2025-01-02 ${local} up`], 'timestamps=true', startedMs)).toContain(`T${utc}.`)
})

it.each(['no time', 'the token expired at 2025-01-02T15:10:00Z', '2031-01-01T00:00:00Z wrong clock'])('does not date "%s"', (line) => {
  expect(served([line], 'timestamps=true&sinceSeconds=5')).toBe(`${line}\n`)
  expect(served([line], 'sinceSeconds=5')).toBe('')
})

it.each([
  ['waiting', 'latest'],
  ['running', undefined],
])('takes the previous log of a %s container from a dump as %s', (state, text) => {
  expect(savedLogOf(new Map([['shop/a/app', 'latest']]), pod('a', { [state]: {} }), 'app', true)?.text).toBe(text)
})

it.each([
  ['the latest log', ['15:00:00', '15:01:00'], [], '15:01:00'],
  ['the others if one clock is wrong', ['15:00:00', '15:01:00', '23:00:00'], [], '15:01:00'],
  [
    'a current Lease',
    ['15:01:00'],
    [exported('coordination.k8s.io/v1', 'Lease', 'a', { spec: { renewTime: '2025-01-02T15:00:00Z' } })],
    '15:00:00',
  ],
])('takes the time of an export from %s', (_, times, others, expected) => {
  const logs = new Map(times.map((time) => [`shop/${time}/app`, `2025-01-02T${time}Z up\n`]))
  expect(exportTime([...times.map((time) => pod(time)), ...others], logs)).toBe(at(expected))
})
