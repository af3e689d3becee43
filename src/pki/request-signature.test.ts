import { constants, generateKeyPairSync, sign } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { elements } from './der-reader.js'
import { bits, explicit, nothing, oid, sequence, utf8 } from './der.js'
import { hasMlDsa } from './ml-dsa.js'
import { isSignedBy } from './request-signature.js'

const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 })
const body = sequence(utf8('request'))
const otherBody = sequence(utf8('another request'))

function verifies({ publicKey }, algorithm, signature, signed = body) {
  const [parsedAlgorithm, parsedBody, parsedSignature] = elements(Buffer.concat([sequence(...algorithm), signed, signature]))
  return isSignedBy(publicKey, parsedAlgorithm, parsedBody, parsedSignature)
}

it.each([
  ['1.2.840.10045.4.1', 'sha1', ec],
  ['1.2.840.10045.4.3.2', 'sha256', ec],
  ['1.2.840.10045.4.3.3', 'sha384', ec],
  ['1.2.840.10045.4.3.4', 'sha512', ec],
  ['1.2.840.113549.1.1.5', 'sha1', rsa],
  ['1.2.840.113549.1.1.11', 'sha256', rsa],
  ['1.2.840.113549.1.1.12', 'sha384', rsa],
  ['1.2.840.113549.1.1.13', 'sha512', rsa],
  ['1.3.101.112', null, generateKeyPairSync('ed25519')],
])('the algorithm %s uses the digest %s, and covers the body', (id, digest, keys) => {
  const signature = bits(sign(digest, body, keys.privateKey))
  expect(verifies(keys, [oid(id)], signature)).toBe(true)
  expect(verifies(keys, [oid(id)], signature, otherBody)).toBe(false)
})

it.each([
  [undefined, 'sha1'],
  ['2.16.840.1.101.3.4.2.1', 'sha256'],
  ['2.16.840.1.101.3.4.2.2', 'sha384'],
  ['2.16.840.1.101.3.4.2.3', 'sha512'],
])('RSA-PSS with the hash %s uses %s', (id, digest) => {
  const algorithm = [oid('1.2.840.113549.1.1.10'), id ? sequence(explicit(0, sequence(oid(id)))) : sequence()]
  const signature = bits(sign(digest, body, { key: rsa.privateKey, padding: constants.RSA_PKCS1_PSS_PADDING }))
  expect(verifies(rsa, algorithm, signature)).toBe(true)
  expect(verifies(rsa, algorithm, signature, otherBody)).toBe(false)
})

it('rejects a signature with unused bits, and an unknown algorithm', () => {
  const signature = sign('sha256', body, ec.privateKey)
  expect(verifies(ec, [oid('1.2.840.10045.4.3.2')], bits(signature, 1))).toBe(false)
  expect(() => verifies(ec, [oid('1.2.3')], bits(signature))).toThrow('unsupported signature algorithm')
})

describe.runIf(hasMlDsa())('ML-DSA', () => {
  it("needs the key's own algorithm, without parameters", () => {
    const keys = generateKeyPairSync('ml-dsa-44')
    const own = oid('2.16.840.1.101.3.4.3.17')
    const signature = bits(sign(null, body, keys.privateKey))
    expect(verifies(keys, [own], signature)).toBe(true)
    expect(verifies(keys, [own], signature, otherBody)).toBe(false)
    expect(verifies(keys, [own, nothing], signature)).toBe(false)
    expect(verifies(keys, [oid('2.16.840.1.101.3.4.3.18')], signature)).toBe(false)
  })
})
