import { expect, it } from 'vitest'
import { boundedList, isEndpoint, parseRecords, rejoinCommand } from './records.js'
import { urlOf } from './testdata/views.js'

const parse = (name, value) => {
  const bytes = Buffer.from(typeof value === 'string' ? value : JSON.stringify(value))
  return parseRecords((key) => (key === `quorate_fencing/${name}` ? bytes : undefined))[name]
}

// These are the records as Quorate 0.5.0 stores them, except for the last two, which it lacks.
const records = {
  recovery: { clusterId: '1', timeMs: 5, replaced: ['2'], formerEndpoints: [urlOf('a')] },
  replacement: { clusterId: '18446744073709551615', successorId: '2', endpoint: urlOf('c') },
  reinstatement: { clusterId: '1', round: 1, replaced: ['2'] },
  membership: { clusterId: '1', endpoints: [urlOf('a'), urlOf('b')], absent: [urlOf('b')] },
}

it.each([
  ['recovery', {}],
  ['recovery', { voters: 3, wasWhole: true }],
  ['replacement', {}],
  ['replacement', { round: 2 }],
  ['recovery', { retiredEndpoints: [urlOf('b')], isUnconfirmed: true }],
  ['replacement', { hasYielded: true }],
  ['reinstatement', {}],
  ['membership', {}],
])('reads a %s with %j', (name, fields) => {
  expect(parse(name, { ...records[name], ...fields })).toStrictEqual({ ...records[name], ...fields })
})

it.each([
  ['recovery', { voters: 0, wasWhole: 'yes' }],
  ['recovery', { voters: 1.5 }],
  ['recovery', { retiredEndpoints: 'b', isUnconfirmed: 1 }],
  ['replacement', { round: '2', hasYielded: 1 }],
  ['membership', { endpoints: [urlOf('a'), ';', urlOf('b')], absent: [7, urlOf('b')] }],
])('reads a %s without its invalid fields %j', (name, fields) => {
  expect(parse(name, { ...records[name], ...fields })).toStrictEqual(records[name])
})

it.each(Object.entries(records).flatMap(([name, record]) => Object.keys(record).map((field) => [name, field])))(
  'ignores a %s without %s',
  (name, field) => {
    expect(parse(name, { ...records[name], [field]: undefined })).toBeUndefined()
  },
)

it.each(['{', 'null', '', '[]'])('ignores the text "%s"', (text) => {
  expect(parse('recovery', text)).toBeUndefined()
})

it.each([2, 'two', 'x2', '2x', '', '1'.repeat(21)])('rejects the ID %j', (successorId) => {
  expect(parse('replacement', { ...records.replacement, successorId })).toBeUndefined()
})

it.each([
  ['https://10.0.0.1:2379', true],
  ['http://etcd-1.example.com:2379', true],
  ['https://[fd00::1]:2379', true],
  ['https://a:2379/; echo', false],
  [' https://a:2379', false],
  ['https://a:99999', false],
  ['https://a', false],
  [['https://a:2379'], false],
])('accepts %j as an endpoint: %s', (endpoint, isValid) => {
  expect(isEndpoint(endpoint)).toBe(isValid)
})

it('bounds and filters the lists', () => {
  const replaced = [7, ...Array(99).fill('2')]
  const formerEndpoints = [7, ...Array(99).fill(urlOf('a'))]
  expect(parse('recovery', { ...records.recovery, replaced, formerEndpoints })).toMatchObject({
    replaced: Array(32).fill('2'),
    formerEndpoints: Array(32).fill(urlOf('a')),
  })
  expect(parse('reinstatement', { ...records.reinstatement, replaced }).replaced).toEqual(Array(32).fill('2'))
  const ids = Array.from({ length: 40 }, (_, id) => String(id))
  expect(boundedList(['0', ...ids])).toEqual(ids.slice(0, 32))
})

it("names the successor's endpoint in the command to rejoin", () => {
  expect(rejoinCommand(records.replacement)).toBe(`quorate etcd rejoin --endpoints ${urlOf('c')}`)
})
