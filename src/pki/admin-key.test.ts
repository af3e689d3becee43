import { checkPrimeSync, sign, verify } from 'node:crypto'
import { expect, it } from 'vitest'
import { generateAdminKeys } from './admin-key.js'

it('generates an RSA key whose numbers satisfy RFC 8017', async () => {
  const { privateKey, publicKey } = await generateAdminKeys()
  expect(publicKey.asymmetricKeyDetails).toEqual({ modulusLength: 2048, publicExponent: 65_537n })
  const data = Buffer.from('data')
  expect(verify('sha256', data, publicKey, sign('sha256', data, privateKey))).toBe(true)
  // OpenSSL also signs correctly with wrong CRT values, but other libraries do not.
  const jwk = privateKey.export({ format: 'jwk' })
  const number = (text = ''): bigint => BigInt(`0x${Buffer.from(text, 'base64url').toString('hex')}`)
  const [p, q, e] = [number(jwk.p), number(jwk.q), number(jwk.e)]
  expect([checkPrimeSync(p), checkPrimeSync(q), p * q]).toEqual([true, true, number(jwk.n)])
  for (const exponent of [jwk.d, jwk.dp]) expect((e * number(exponent)) % (p - 1n)).toBe(1n)
  for (const exponent of [jwk.d, jwk.dq]) expect((e * number(exponent)) % (q - 1n)).toBe(1n)
  expect((q * number(jwk.qi)) % p).toBe(1n)
})
