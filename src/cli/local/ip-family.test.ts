import { expect, it } from 'vitest'
import { chooseIpFamily } from './ip-family.js'

const dual = { networking: { ipFamily: 'dual' } }

it('takes the family from the flag, the file or the existing cluster', () => {
  const expected = { settings: { ipFamily: 'dual' }, config: dual }
  expect(chooseIpFamily('dual', {}, undefined)).toEqual(expected)
  expect(chooseIpFamily(undefined, dual, undefined)).toEqual(expected)
  expect(chooseIpFamily(undefined, {}, { ipFamily: 'dual' })).toEqual(expected)
})

it('stores nothing for IPv4', () => {
  expect(chooseIpFamily('ipv4', {}, undefined).settings).toEqual({})
})

it('rejects a flag that contradicts the file', () => {
  expect(() => chooseIpFamily('ipv6', dual, undefined)).toThrow('--ip-family ipv6 conflicts with networking.ipFamily')
})

it('keeps the family of a file that differs from the existing cluster, so that the difference is reported', () => {
  expect(chooseIpFamily(undefined, dual, {}).settings).toEqual({ ipFamily: 'dual' })
})
