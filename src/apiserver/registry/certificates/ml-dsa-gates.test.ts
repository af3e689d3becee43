import { describe, expect, it, onTestFinished } from 'vitest'
import type { Pod } from '../../../api/types/core-v1.js'
import { realClock } from '../../../base/real-clock.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { testApiServer } from '../../../client/testdata/api-server.js'
import { pem } from '../../../pki/certificates.js'
import { hasMlDsa } from '../../../pki/ml-dsa.js'
import { createStubRequest } from '../../../pki/pod-certificates.js'
import { openMemoryStore } from '../../../storage/memory/memory.js'

const clock = realClock()

async function start(isOn: boolean, store = openMemoryStore({ clock })): Promise<Client> {
  const api = await testApiServer(clock, { store, isEnabled: () => isOn })
  onTestFinished(() => api.stop())
  return api.client
}

it('accepts an ML-DSA key type only with the gate, but keeps a stored one updatable', async () => {
  const podCertificate = { signerName: 'example.com/a', keyType: 'MLDSA65', credentialBundlePath: 'bundle' }
  const spec: Pod['spec'] = {
    containers: [{ name: 'c', image: 'i' }],
    volumes: [{ name: 'v', projected: { sources: [{ podCertificate }] } }],
  }
  const named = (name: string) => ({ metadata: { name, namespace: 'default' }, template: { spec } })
  const store = openMemoryStore({ clock })
  const stored = await (await start(true, store)).resource(resources.podTemplates).create(named('a'))
  const withoutGate = (await start(false, store)).resource(resources.podTemplates)
  await expect(withoutGate.create(named('b'))).rejects.toThrow('sources[0].podCertificate.keyType: Unsupported value: "MLDSA65"')
  const labeled = { ...stored, metadata: { ...stored.metadata, labels: { a: 'b' } } }
  expect((await withoutGate.update(labeled)).metadata.labels).toEqual({ a: 'b' })
})

describe.runIf(hasMlDsa())('a CertificateSigningRequest with an ML-DSA key', () => {
  async function create(client: Client, ...usages: ('digital signature' | 'key encipherment' | 'client auth')[]) {
    const request = btoa(pem('CERTIFICATE REQUEST', Buffer.from((await createStubRequest('MLDSA44')).request, 'base64')))
    const spec = { signerName: 'example.com/a', usages, request }
    return client.resource(resources.certificateSigningRequests).create({ metadata: { name: 'a' }, spec })
  }

  it('needs the gate', async () => {
    await expect(create(await start(false), 'digital signature')).rejects.toThrow('ML-DSA keys cannot be used for requests')
  })

  it('needs a usage that signs, and none that encrypts', async () => {
    const client = await start(true)
    await expect(create(client, 'client auth')).rejects.toThrow('at least one of [cert sign content commitment crl sign digital signature]')
    await expect(create(client, 'digital signature', 'key encipherment')).rejects.toThrow('spec.usages[1]: Invalid value')
    expect((await create(client, 'digital signature', 'client auth')).metadata.name).toBe('a')
  })
})
