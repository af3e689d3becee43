import { expect, test } from 'vitest'
import { Names } from '../allowlist/names.js'
import { hiddenMark } from './replacer.js'
import { unknownValueFilters } from './unknown-values.js'

const pod = (name, volumes) => ({ metadata: { namespace: 'shop', name }, spec: { containers: [], volumes } })
const items = [pod('web-7d9f8b6c5-x2x9z', [{ name: 'env', secret: { secretName: 'db' } }]), pod('cart', [])]
const filtersFor = (...words) => unknownValueFilters([{ group: '', kind: 'Pod', items }], new Names())(new Set(words))

test.each([
  [['shop', 'web'], true],
  [['shop', 'web', 'cart'], true],
  [['shop', 'cart'], false],
  [['bank', 'web'], false],
])('an entry that names %j hides what a Secret could hold: %s', (words, hides) => {
  const { withoutParsed, withoutPasswords } = filtersFor(...words)
  expect(withoutParsed('invalid value "open gate"')).toBe(`invalid value "${hides ? hiddenMark : 'open gate'}"`)
  expect(withoutPasswords('got plum-walrus-tundra')).toBe(`got ${hides ? hiddenMark : 'plum-walrus-tundra'}`)
})

test.each([
  ['/etc/app', true],
  ['DB_PORT_2', true],
  ['plum/etc/app', false],
  ['/etc/app plum', false],
  ['plumDB_PORT', false],
  ['DB_PORTplum', false],
])('a parse error keeps %s as a file or a variable: %s', (value, isKept) => {
  expect(filtersFor('shop', 'web').withoutParsed(`invalid "${value}"`).includes(value)).toBe(isKept)
})
