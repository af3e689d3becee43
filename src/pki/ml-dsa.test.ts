import { createPrivateKey, createPublicKey, verify, X509Certificate } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { pemBlocks } from '../base/pem.js'
import { createCa, pem } from './certificates.js'
import { hasMlDsa, isMlDsaKey } from './ml-dsa.js'
import { createStubRequest, issuedValidity, requestedKey } from './pod-certificates.js'
import { issueForRequest } from './signing-requests.js'
import { mlDsaKeyPem } from './testdata/ml-dsa.js'
import { tokenSigner } from './token-signer.js'

it.each([
  ['24.7.0', '3.5.2', true],
  ['26.0.0', '4.0.0', true],
  ['24.6.0', '3.5.2', false],
  ['24.7.0', '3.0.13', false],
])('knows whether Node.js %s with OpenSSL %s has ML-DSA', (node, openssl, has) => expect(hasMlDsa({ node, openssl })).toBe(has))

it('recognizes a key without reading it', async () => {
  const { key } = await createStubRequest('ECDSAP256')
  expect(pemBlocks(mlDsaKeyPem + key).map(({ der }) => isMlDsaKey(der))).toEqual([true, false])
})

it.skipIf(hasMlDsa())('names the Node.js that it needs', async () => {
  await expect(createStubRequest('MLDSA44')).rejects.toThrow('ML-DSA needs Node.js 24.7')
})

describe.runIf(hasMlDsa())('on a Node.js with ML-DSA', () => {
  it.each(['MLDSA44', 'MLDSA65', 'MLDSA87'])('issues a certificate for a key of type %s, with an ML-DSA CA', async (keyType) => {
    const { key, request } = await createStubRequest(keyType)
    expect(createPublicKey(key).equals(requestedKey(request))).toBe(true)
    expect(pemBlocks(key)[0]?.der).toHaveLength(54)
    const keys = Promise.resolve({ privateKey: createPrivateKey(mlDsaKeyPem), publicKey: createPublicKey(mlDsaKeyPem) })
    const ca = await createCa('ca', { nowMs: 1e12, keys })
    const validity = { notBeforeMs: 1e12, notAfterMs: 1e12 + 3_600_000 }
    const chain = issueForRequest(ca, pem('CERTIFICATE REQUEST', Buffer.from(request, 'base64')), { usages: ['client auth'], ...validity })
    expect(issuedValidity(chain, request)).toEqual(validity)
    expect(new X509Certificate(chain).verify(createPublicKey(ca.cert))).toBe(true)
  })

  it('rejects a request whose signature is wrong', async () => {
    const der = Buffer.from((await createStubRequest('MLDSA44')).request, 'base64')
    der.fill(0, der.length - 1000)
    expect(() => requestedKey(der.toString('base64'))).toThrow('not signed by its own key')
  })

  it('signs tokens', () => {
    const [header = '', claims, signature = ''] = tokenSigner(mlDsaKeyPem)({ sub: 'a' }).split('.')
    expect(Buffer.from(header, 'base64url').toString()).toContain('"alg":"ML-DSA-44"')
    expect(verify(null, Buffer.from(`${header}.${claims}`), mlDsaKeyPem, Buffer.from(signature, 'base64url'))).toBe(true)
  })
})
