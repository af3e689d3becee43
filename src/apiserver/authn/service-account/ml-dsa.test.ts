import { createPublicKey } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { testApiServer } from '../../../client/testdata/api-server.js'
import { hasMlDsa } from '../../../pki/ml-dsa.js'
import { mlDsaKeyPem } from '../../../pki/testdata/ml-dsa.js'
import { parseVerificationKeys } from './keys.js'

it.skipIf(hasMlDsa())('names the Node.js that an ML-DSA key needs', () => {
  expect(() => parseVerificationKeys(mlDsaKeyPem)).toThrow('ML-DSA needs Node.js 24.7')
})

it.runIf(hasMlDsa())('issues and verifies tokens with an ML-DSA key, and publishes the key', async () => {
  const serviceAccounts = { issuers: ['https://example.com'], keyPems: [mlDsaKeyPem], signingKeyPem: mlDsaKeyPem }
  const api = await testApiServer(undefined, {
    authentication: { clientCertificates: false, bootstrapTokens: false, anonymous: false, serviceAccounts },
  })
  onTestFinished(() => api.stop())
  const send = async (path: string, body?: object) => {
    const sent = body ? ({ method: 'POST', body: Buffer.from(JSON.stringify(body)) } as const) : ({ method: 'GET' } as const)
    const response = await api.transport.request({ path, headers: { 'content-type': 'application/json' }, ...sent })
    return JSON.parse(Buffer.from(response.body).toString()) as { status: { token: string; authenticated?: boolean } }
  }
  const accounts = '/api/v1/namespaces/default/serviceaccounts'
  await send(accounts, { metadata: { name: 'a' } })
  const { token } = (await send(`${accounts}/a/token`, { spec: {} })).status
  const review = async (text: string) => (await send('/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token: text } })).status
  expect(await review(token)).toMatchObject({ authenticated: true })
  expect((await review(`${token.slice(0, -400)}${'A'.repeat(400)}`)).authenticated).toBeFalsy()
  const { pub } = createPublicKey(mlDsaKeyPem).export({ format: 'jwk' })
  // kube-apiserver v1.38.0 publishes this ID for the key.
  const kid = 'feG6zZ-fmjaIgD2LEq9ONTb-IXaBkNtZSw2WyZODxUg'
  expect(await send('/openid/v1/jwks')).toEqual({ keys: [{ use: 'sig', kty: 'AKP', kid, alg: 'ML-DSA-44', pub }] })
})
