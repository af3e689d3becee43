import { describe, expect, it } from 'vitest'
import { duplicateKeys, strictViolations } from './duplicate-keys.js'

describe('duplicate fields', () => {
  it.each<[string, string[]]>([
    ['{"a":1,"b":{"a":1}}', []],
    ['{"a":1,"a":2}', ['a']],
    ['{"s":[{"n":1},{"n":1,"n" : 2}]}', ['s[1].n']],
    ['{"a":"x\\":","b":"\\\\","c":["\\"a\\":"]}', []],
    ['{"a\\u0062":1,"ab":2}', ['ab']],
    ['[1,"a",{"k":[{},{"k":{},"k":[]}]}]', ['[2].k[1].k']],
  ])('%s → %j', (text, found) => expect(duplicateKeys(text, JSON.parse(text))).toEqual(found))

  it('are reported with unknown fields in source order, except inside unknown fields', () => {
    const text = '{"u":1,"s":{"a":1,"a":2,"u":{"b":1,"b":2}},"l":[{"u":1,"u":2}],"u":2,"s":{}}'
    const found = strictViolations(text, new Set(['u', 's.u', 'l[0].u'])).map(({ path, isUnknown }) => (isUnknown ? `?${path}` : path))
    expect(found).toEqual(['?u', 's.a', '?s.u', '?l[0].u', 's'])
  })
})

it('finds a duplicate next to a key that ends in a backslash', () => {
  const text = String.raw`{"a":1,"a":2,"b\\":3,"k:{\"c\":1}":4}`
  expect(duplicateKeys(text, JSON.parse(text))).toEqual(['a'])
})
