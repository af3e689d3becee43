import { expect, it } from 'vitest'
import { KeyPool } from './key-pool.js'

it('returns a distinct key each time, even beyond its count', async () => {
  const stock = new KeyPool('ECDSA-P384', 5)
  const keys = await Promise.all(Array.from({ length: 7 }, () => stock.take()))
  expect(new Set(keys.map(({ publicKey }) => publicKey.export({ type: 'spki', format: 'pem' }))).size).toBe(7)
  expect(keys[0]?.publicKey.asymmetricKeyDetails?.namedCurve).toBe('secp384r1')
})
