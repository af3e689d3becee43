import { generateKeyPairSync } from 'node:crypto'
import { jwtVerify } from 'jose'
import { expect, it } from 'vitest'
import { seededRandom } from '../../../base/random.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { tokenIssuer } from './issuer.js'
import { parseSigningKey } from './keys.js'

it.each([
  ['RS256', 'rsa', { modulusLength: 2048 }],
  ['ES256', 'ec', { namedCurve: 'P-256' }],
  ['ES384', 'ec', { namedCurve: 'P-384' }],
  ['ES512', 'ec', { namedCurve: 'P-521' }],
])('signs a token with %s that another library verifies', async (alg, type, options) => {
  const { privateKey, publicKey } = generateKeyPairSync(type, options)
  const key = parseSigningKey(privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const clock = new VirtualClock()
  const issuer = tokenIssuer({ issuer: 'cluster', key, clock, random: seededRandom(1), ownAudiences: [], extendExpiration: true })
  const { token } = issuer.issue({ namespace: 'shop', account: { name: 'web', uid: '1' }, audiences: ['api'], expirationSeconds: 600 })
  const { protectedHeader, payload } = await jwtVerify(token, publicKey, { currentDate: new Date(clock.now()) })
  expect(token).toMatch(/^[\w-]+\.[\w-]+\.[\w-]+$/)
  expect(protectedHeader).toEqual({ alg, kid: key.id })
  expect([payload.sub, payload.exp - payload.iat]).toEqual(['system:serviceaccount:shop:web', 600])
})
