import { expect, it } from 'vitest'
import { chooseIpFamily } from './ip-family.js'

const dual = { networking: { ipFamily: 'dual' } }

it('takes the family from the flag, the file or the existing cluster', () => {
  const expected = { settings: { ipFamily: 'dual' }, config: dual, ignored: [] }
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

it('reports a dual-stack file for an existing IPv4 cluster', () => {
  expect(chooseIpFamily(undefined, dual, {})).toEqual({
    settings: {},
    config: { networking: { ipFamily: 'ipv4' } },
    ignored: [expect.objectContaining({ field: 'networking.ipFamily' })],
  })
})

it('falls back to IPv4 only if nothing but the file asks for IPv6', () => {
  const reason = 'the kernel has no IPv6'
  expect(chooseIpFamily(undefined, dual, undefined, reason).ignored).toEqual([
    { field: 'networking.ipFamily', reason, impact: 'changesResult' },
  ])
  expect(chooseIpFamily('dual', dual, undefined, reason).settings).toEqual({ ipFamily: 'dual' })
  expect(chooseIpFamily(undefined, dual, { ipFamily: 'dual' }, reason).settings).toEqual({ ipFamily: 'dual' })
})
