import { describe, expect, it, onTestFinished } from 'vitest'
import type { Pod } from '../../../api/types/core-v1.js'
import { realClock } from '../../../base/real-clock.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { testApiServer } from '../../../client/testdata/api-server.js'
import { createRequest, pem } from '../../../pki/certificates.js'
import { hasMlDsa } from '../../../pki/ml-dsa.js'
import { createStubRequest } from '../../../pki/pod-certificates.js'
import { openMemoryStore } from '../../../storage/memory/memory.js'

const clock = realClock()

async function start(gate?: string, store = openMemoryStore({ clock })): Promise<Client> {
  const api = await testApiServer(clock, { store, isEnabled: (name) => name === gate })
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
  const stored = await (await start('PodCertificateMLDSA', store)).resource(resources.podTemplates).create(named('a'))
  const withoutGate = (await start('CertificateSigningRequestMLDSA', store)).resource(resources.podTemplates)
  await expect(withoutGate.create(named('b'))).rejects.toThrow('sources[0].podCertificate.keyType: Unsupported value: "MLDSA65"')
  const labeled = { ...stored, metadata: { ...stored.metadata, labels: { a: 'b' } } }
  expect((await withoutGate.update(labeled)).metadata.labels).toEqual({ a: 'b' })
})

it('accepts other key types without the gate, and no update to ML-DSA', async () => {
  const withKey = (keyType) => {
    const podCertificate = { signerName: 'example.com/a', keyType, credentialBundlePath: 'bundle' }
    const volumes = [
      { name: 'empty', emptyDir: {} },
      { name: 'none', projected: {} },
      { name: 'v', projected: { sources: [{ configMap: { name: 'a' } }, { podCertificate }] } },
    ]
    return { metadata: { name: 'a', namespace: 'default' }, template: { spec: { containers: [{ name: 'c', image: 'i' }], volumes } } }
  }
  const templates = (await start()).resource(resources.podTemplates)
  await templates.create(withKey('ED25519'))
  await expect(templates.update(withKey('MLDSA44'))).rejects.toThrow('volumes[2].projected.sources[1].podCertificate.keyType')
})

it.each([undefined, 'CertificateSigningRequestMLDSA'])('checks a request with another key as usual, with the gate %s', async (gate) => {
  const requests = (await start(gate)).resource(resources.certificateSigningRequests)
  const create = (request) =>
    requests.create({
      metadata: { name: 'a' },
      spec: { signerName: 'example.com/a', usages: ['key encipherment'], request: btoa(request) },
    })
  await expect(create('text')).rejects.toThrow('spec.request: Invalid value')
  const created = await create((await createRequest({ commonName: 'a' })).request)
  expect((await requests.update({ ...created, metadata: { ...created.metadata, labels: { a: 'b' } } })).metadata.labels).toEqual({ a: 'b' })
})

describe.runIf(hasMlDsa())('a CertificateSigningRequest with an ML-DSA key', () => {
  async function create(client: Client, ...usages: ('digital signature' | 'key encipherment' | 'client auth')[]) {
    const request = btoa(pem('CERTIFICATE REQUEST', Buffer.from((await createStubRequest('MLDSA44')).request, 'base64')))
    const spec = { signerName: 'example.com/a', usages, request }
    return client.resource(resources.certificateSigningRequests).create({ metadata: { name: 'a' }, spec })
  }

  it('needs the gate', async () => {
    await expect(create(await start('PodCertificateMLDSA'), 'digital signature')).rejects.toThrow('ML-DSA keys cannot be used for requests')
  })

  it('needs a usage that signs, and none that encrypts', async () => {
    const client = await start('CertificateSigningRequestMLDSA')
    await expect(create(client, 'client auth')).rejects.toThrow('at least one of [cert sign content commitment crl sign digital signature]')
    await expect(create(client, 'digital signature', 'key encipherment')).rejects.toThrow('spec.usages[1]: Invalid value')
    expect((await create(client, 'digital signature', 'client auth')).metadata.name).toBe('a')
  })
})
