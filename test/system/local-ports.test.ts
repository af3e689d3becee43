/** A simulated cluster reaches a program on this machine only if a caBundle verifies it, or if the user has listed its port. */
import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { createCa, createLeaf } from '../../src/pki/certificates.js'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

vi.setConfig({ testTimeout: 150_000 })
const soon = { timeout: 60_000, interval: 200 }
const nowMs = Date.now()
const ca = await createCa('hooks', { nowMs })
const names = { dnsNames: ['web.default.svc', 'external.default.svc'], ipAddresses: ['127.0.0.1'] }
const leaf = await createLeaf(ca, { commonName: 'hook', usages: ['server'], ...names, nowMs })

/** Denies every admission request, and answers any other with "private". */
async function listen() {
  const seen = { connections: 0 }
  async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = Buffer.concat(await request.toArray()).toString()
    if (body === '') return void response.end('private')
    const denial = { uid: JSON.parse(body).request.uid, allowed: false, status: { message: `denied at ${request.url}` } }
    response.setHeader('content-type', 'application/json')
    response.end(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: denial }))
  }
  const server = createServer(leaf, (request, response) => void respond(request, response))
  await once(server.on('connection', () => seen.connections++).listen(0, '127.0.0.1'), 'listening')
  afterAll(() => server.close().closeAllConnections())
  return { port: (server.address() as AddressInfo).port, seen }
}

const [operator, unrelated] = [await listen(), await listen()]

describe.skipIf(!isOnPath('kubectl'))('the ports of this machine (skipped without kubectl)', () => {
  let cluster: TestCluster
  const apply = (object: object) => cluster.kubectlWith(JSON.stringify(object), 'apply', '-f', '-')
  const proxy = (target: string) => cluster.kubectl('get', '--raw', `/api/v1/${target}/proxy/`)
  const podProxy = () => proxy(`namespaces/default/pods/https:web:${unrelated.port}`)
  const nextStep = `--allow-local-ports ${unrelated.port}`
  beforeAll(async () => {
    cluster = await upCluster('ports', '--control-planes=1', '--workers=1')
    await cluster.kubectl('run', 'web', '--image=web')
    await cluster.kubectl('expose', 'pod', 'web', '--port=443', `--target-port=${operator.port}`)
    await cluster.kubectl('create', 'service', 'externalname', 'external', '--external-name=localhost')
    await cluster.kubectl('wait', 'pod/web', '--for=condition=Ready')
  }, 150_000)
  afterAll(() => cluster?.remove(), 60_000)

  it.each([
    ['pod', { service: { namespace: 'default', name: 'web', path: '/pod' } }],
    ['name', { service: { namespace: 'default', name: 'external', port: operator.port, path: '/name' } }],
    ['url', { url: `https://127.0.0.1:${operator.port}/url` }],
  ])('are open for a webhook that its caBundle verifies, by %s', async (way, address) => {
    const rules = [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] }]
    const clientConfig = { ...address, caBundle: btoa(ca.cert) }
    await apply({
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: way },
      webhooks: [{ name: 'a.example.com', clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
    })
    const create = () => cluster.kubectl('create', 'secret', 'generic', 'a', '--dry-run=server')
    await vi.waitFor(() => expect(create()).rejects.toThrow(`denied at /${way}`), soon)
    await cluster.kubectl('delete', 'validatingwebhookconfiguration', way)
  })

  it('are closed for proxies, and for a Node that a user wrote', async () => {
    await expect(podProxy()).rejects.toThrow(nextStep)
    await expect(proxy(`nodes/https:cp-1:${unrelated.port}`)).rejects.toThrow(nextStep)
    const status = {
      addresses: [{ type: 'InternalIP', address: '172.18.0.99' }],
      daemonEndpoints: { kubeletEndpoint: { Port: unrelated.port } },
    }
    await apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'written' }, status })
    await expect(proxy('nodes/written')).rejects.toThrow(nextStep)
    await cluster.kubectl('delete', 'node', 'written')
    expect(unrelated.seen.connections).toBe(0)
  })

  it("are open for the cluster's own components", async () => {
    expect(await cluster.kubectl('get', '--raw', '/api/v1/namespaces/default/services/https:kubernetes:443/proxy/livez')).toBe('ok')
    for (const node of ['cp-1', 'worker-1']) expect(await cluster.kubectl('get', '--raw', `/api/v1/nodes/${node}/proxy/healthz`)).toBe('ok')
  })

  it('are closed for the caBundles of a file, until the user trusts it or lists the port', async () => {
    const rules = [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] }]
    const clientConfig = { service: { namespace: 'default', name: 'web' }, caBundle: btoa(ca.cert) }
    const webhooks = [{ name: 'a.example.com', clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] }]
    await apply({
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'a' },
      webhooks,
    })
    const expectDenial = (text: string) =>
      vi.waitFor(() => expect(cluster.kubectl('create', 'secret', 'generic', 'a', '--dry-run=server')).rejects.toThrow(text), soon)
    const file = join(cluster.home, 'with-webhook.tar.gz')
    await cluster.quorate('save', 'ports', file)
    await cluster.quorate('delete', 'ports')
    operator.seen.connections = 0
    await cluster.quorate('up', 'ports', '--restore', file)
    await expectDenial(`--allow-local-ports ${operator.port}`)
    expect(operator.seen.connections).toBe(0)
    await cluster.quorate('up', 'ports', `--allow-local-ports=${operator.port}`)
    await expectDenial('denied at /')
    await cluster.quorate('delete', 'ports')
    await cluster.quorate('up', 'ports', '--restore', file, '--trust')
    await expectDenial('denied at /')
    await cluster.kubectl('delete', 'validatingwebhookconfiguration', 'a')
  })

  it('are opened for a running cluster, but not for its restore', async () => {
    await cluster.quorate('up', 'ports', `--allow-local-ports=${unrelated.port}`)
    await cluster.quorate('up', 'ports')
    await vi.waitFor(async () => expect(await podProxy()).toBe('private'), soon)
    const file = join(cluster.home, 'saved.tar.gz')
    await cluster.quorate('save', 'ports', file)
    await cluster.quorate('delete', 'ports')
    await cluster.quorate('up', 'ports', '--restore', file, '--trust')
    await expect(podProxy()).rejects.toThrow(nextStep)
    await cluster.quorate('delete', 'ports')
    await cluster.quorate('up', 'ports', '--restore', file, '--trust', `--allow-local-ports=${unrelated.port}`)
    expect(await podProxy()).toBe('private')
    await cluster.quorate('up', 'ports', '--allow-local-ports=none')
    await vi.waitFor(() => expect(podProxy()).rejects.toThrow(nextStep), soon)
  })
})
