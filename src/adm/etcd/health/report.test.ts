import { expect, it } from 'vitest'
import { listed } from '../../testdata/etcd-reports.js'
import { hexId, isAtPlaceOf, reportName } from './report.js'

it.each([
  ['18446744073709551615', 'ffffffffffffffff'],
  ['a10', 'a10'],
  ['10a', '10a'],
])('prints the ID %s as %s', (id, text) => {
  expect(hexId(id)).toBe(text)
})

it('names a report by its host, or else by its URL', () => {
  expect([reportName({ node: 'a', url: 'u' }), reportName({ url: 'u' })]).toEqual(['a', 'u'])
})

it.each([
  ['its name', listed(1), { node: 'cp-1' }, true],
  ['its client URL', listed(1), { url: 'https://cp-1:2379' }, true],
  ['its peer URL', listed(1), { aliases: ['https://cp-1:2380'] }, true],
  ['the name of another host', listed(1), { node: 'cp-2' }, false],
  ['its peer URL, although it has never started', listed(1, { name: '' }), { aliases: ['https://cp-1:2380'] }, false],
])('decides whether a report is from the place of a member if it has %s', (_, member, report, expected) => {
  expect(isAtPlaceOf(member, { url: 'https://other:2379', ...report })).toBe(expected)
})
