import { createPrivateKey, X509Certificate } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Pod } from '../../../api/types/core-v1.js'
import { timestamp } from '../../../base/clock.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { resources } from '../../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../../client/testdata/api-server.js'
import { createCa, pem } from '../../../pki/certificates.js'
import { issueForRequest } from '../../../pki/signing-requests.js'
import { PodCertificates } from './pod-certificates.js'

const hourMs = 3_600_000

describe('pod certificates', () => {
  let clock: VirtualClock
  let api: TestApiServer
  let certificates: PodCertificates
  let pod: Pod
  beforeEach(async () => {
    clock = new VirtualClock()
    api = await testApiServer(clock)
    certificates = new PodCertificates(api.client, clock)
    await api.client.resource(resources.nodes).create({ metadata: { name: 'n' } })
    await api.client.resource(resources.serviceAccounts).create({ metadata: { name: 'app', namespace: 'default' } })
    pod = { metadata: { name: 'p', namespace: 'default', uid: 'u' }, spec: { nodeName: 'n', serviceAccountName: 'app', containers: [] } }
  })
  afterEach(() => api.stop())

  const requests = () => api.client.resource(resources.podCertificateRequests)
  const credentials = (keyType = 'ECDSAP256') => certificates.credentials(pod, '/v', 0, { signerName: 'example.com/signer', keyType })

  async function decide(type: 'Issued' | 'Denied', lifetimeMs = hourMs): Promise<void> {
    const request = (await requests().list()).items.find(({ status }) => !status?.conditions)
    if (!request) throw new Error('no request is pending')
    const nowMs = clock.now()
    const conditions = [{ type, status: 'True', reason: 'Policy', message: 'decided', lastTransitionTime: timestamp(nowMs) }]
    const stub = pem('CERTIFICATE REQUEST', Buffer.from(request.spec.stubPKCS10Request, 'base64'))
    const validity = { usages: ['client auth'], notBeforeMs: nowMs, notAfterMs: nowMs + lifetimeMs }
    const certificate = {
      certificateChain: issueForRequest(await createCa('ca', { nowMs }), stub, validity),
      notBefore: timestamp(nowMs),
      beginRefreshAt: timestamp(nowMs + lifetimeMs / 2),
      notAfter: timestamp(nowMs + lifetimeMs),
    }
    await requests().updateStatus({ ...request, status: { conditions, ...(type === 'Issued' ? certificate : {}) } })
  }

  it.each(['ED25519', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'RSA3072'])('are issued for a key of type %s', async (keyType) => {
    await expect(credentials(keyType)).rejects.toThrow('waiting for signer example.com/signer')
    await decide('Issued')
    const { key, chain } = await credentials(keyType)
    expect(new X509Certificate(chain).checkPrivateKey(createPrivateKey(key))).toBe(true)
  })

  it('stay in use until their replacement is issued', async () => {
    await expect(credentials()).rejects.toThrow('waiting')
    await decide('Issued')
    const first = await credentials()
    await clock.advance(hourMs / 2)
    expect((await credentials()).key).toBe(first.key)
    await decide('Issued')
    expect((await credentials()).key).not.toBe(first.key)
    expect((await requests().list()).items).toHaveLength(2)
  })

  it('are requested again after the request is deleted, but not after it is denied', async () => {
    await expect(credentials()).rejects.toThrow('waiting')
    await requests().deleteCollection({ namespace: 'default' })
    await expect(credentials()).rejects.toThrow('waiting')
    await expect(credentials()).rejects.toThrow('waiting')
    await decide('Denied')
    await expect(credentials()).rejects.toThrow('has the condition Denied: Policy')
    await expect(credentials()).rejects.toThrow('has the condition Denied: Policy')
    expect((await requests().list()).items).toHaveLength(1)
  })

  it('must not live longer than the pod allows', async () => {
    await expect(credentials()).rejects.toThrow('waiting')
    await expect(decide('Issued', 25 * hourMs)).rejects.toThrow('lifetime must be <= spec.maxExpirationSeconds (86400)')
  })
})
