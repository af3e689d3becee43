import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { CertificateSigningRequest } from '../../api/types/certificates-v1.js'
import { dayMs } from '../../base/duration.js'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { ConnectionError } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { createCa, createLeaf, type KeyPair } from '../../pki/certificates.js'
import { issueForRequest } from '../../pki/signing-requests.js'
import { currentPair } from '../../client/kubeconfig/client-pair.js'
import { certificateProblem } from './rejections.js'
import { requestCertificate } from './request.js'
import { CertificateRotation, renewalMs } from './rotation.js'
import { storedPair } from '../../pki/key-pair-store.js'

let dir: string
let clock: VirtualClock
let clusterCa: KeyPair
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-rotation-'))
  clock = new VirtualClock()
  clusterCa = await createCa('kubernetes', { nowMs: clock.now() })
})
afterEach(() => rmSync(dir, { recursive: true }))

const nodeSubject = { commonName: 'system:node:worker-1', organizations: ['system:nodes'] }
const leaf = (days: number, subject: object = nodeSubject, by = clusterCa) =>
  createLeaf(by, { ...nodeSubject, ...subject, usages: ['client'], days, nowMs: clock.now() })

describe('rotation', () => {
  let api: TestApiServer
  beforeEach(async () => {
    api = await testApiServer()
  })
  afterEach(() => api.stop())

  const requests = () => api.client.resource<CertificateSigningRequest>(resources.certificateSigningRequests)
  /** Advances in small steps, because keys are generated on another thread and a CSR is replaced after 15 minutes. */
  async function until(done: () => boolean | Promise<boolean>, stepMs = 100): Promise<void> {
    while (!(await done())) {
      await new Promise((resolve) => setImmediate(resolve))
      await clock.advance(stepMs)
    }
  }
  const requested = (count: number) => until(async () => (await requests().list()).items.length === count, 60_000)
  async function grantAll(days: number): Promise<void> {
    for (const { metadata, spec, status } of (await requests().list()).items) {
      if (status?.certificate) continue
      const times = { notBeforeMs: clock.now(), notAfterMs: clock.now() + days * dayMs }
      const certificate = issueForRequest(clusterCa, Buffer.from(spec.request, 'base64').toString(), {
        usages: spec.usages ?? [],
        ...times,
      })
      const body = { status: { certificate: Buffer.from(certificate).toString('base64') } }
      await requests().patch('', metadata.name ?? '', { type: 'merge', body }, { subresource: 'status' })
    }
  }

  it('is due at 70% to 90% of the lifetime', () => {
    expect([0, 0.5, 1].map((share) => renewalMs({ fromMs: 1_000, toMs: 2_000 }, share))).toEqual([1_700, 1_800, 1_900])
  })

  it('keeps waiting for the same CSR after connection errors', async () => {
    let lost = 0
    const client = restClient({
      ...api.transport,
      request(asked) {
        if (asked.method !== 'GET' || lost === 3) return api.transport.request(asked)
        if (++lost === 2) return Promise.resolve({ status: 503, headers: {}, body: new Uint8Array() })
        return Promise.reject(new ConnectionError('the connection was lost'))
      },
    })
    const template = { nodeName: 'worker-1', signerName: 'kubernetes.io/kube-apiserver-client-kubelet' } as const
    let pair: KeyPair | undefined
    const done = requestCertificate(client, template, clock, new AbortController().signal).then((granted) => (pair = granted))
    await until(() => lost === 3)
    await grantAll(1)
    await until(() => pair !== undefined)
    await done
    expect((await requests().list()).items).toHaveLength(1)
  })

  it("requests the next certificate before expiry and stores it under upstream's file names", async () => {
    const renewed: KeyPair[] = []
    const rotation = new CertificateRotation({
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      client: api.client,
      certDir: dir,
      name: 'kubelet-client',
      pair: await leaf(1),
      template: () => ({ nodeName: 'worker-1', signerName: 'kubernetes.io/kube-apiserver-client-kubelet' }),
      renewed: (pair) => renewed.push(pair),
    })
    rotation.start()
    await clock.advance(0.69 * dayMs)
    expect((await requests().list()).items).toHaveLength(0)
    await requested(1)
    await grantAll(0.5)
    await until(() => renewed.length === 1)
    expect(storedPair(dir, 'kubelet-client')).toEqual({ cert: renewed[0]?.cert, key: renewed[0]?.key })
    expect(readdirSync(dir).sort()).toEqual([
      expect.stringMatching(/^kubelet-client-\d{4}-\d\d-\d\d-\d\d-\d\d-\d\d\.pem$/),
      'kubelet-client-current.pem',
    ])
    expect(rotation.ttlSeconds).toBeGreaterThan(0.49 * 86_400)
    // The new certificate's lifetime schedules the next rotation.
    await requested(2)
    rotation.stop()
  })

  it('immediately requests a missing certificate for all node addresses, and retries after a denial', async () => {
    const rotation = new CertificateRotation({
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      client: api.client,
      certDir: dir,
      name: 'kubelet-server',
      pair: undefined,
      template: () => ({
        nodeName: 'worker-1',
        signerName: 'kubernetes.io/kubelet-serving',
        dnsNames: ['worker-1'],
        ipAddresses: ['10.0.0.5'],
      }),
    })
    rotation.start()
    await requested(1)
    const [first] = (await requests().list()).items
    expect(first?.spec).toMatchObject({ signerName: 'kubernetes.io/kubelet-serving', usages: ['digital signature', 'server auth'] })
    const body = { status: { conditions: [{ type: 'Denied', status: 'True', reason: 'no' }] } }
    await requests().patch('', first?.metadata.name ?? '', { type: 'merge', body }, { subresource: 'approval' })
    await requested(2)
    await grantAll(10)
    await until(() => storedPair(dir, 'kubelet-server') !== undefined)
    expect(new X509Certificate(storedPair(dir, 'kubelet-server')?.cert ?? '').subjectAltName).toBe('DNS:worker-1, IP Address:10.0.0.5')
    rotation.stop()
  })
})

it('a client reloads a rotated pair, and keeps the one that expires later', async () => {
  const [first, second, short] = [await leaf(10), await leaf(20), await leaf(5)]
  const store = join(dir, 'kubelet-client-current.pem')
  const pair = currentPair({ pair: first, files: [], store, ca: clusterCa.cert }, { clock, logger: silentLogger })
  expect(pair()).toBe(first)
  writeFileSync(store, second.cert + second.key)
  expect(pair()).toBe(first)
  await clock.advance(10_000)
  expect(pair()).toEqual(second)
  expect(pair()).toBe(pair())
  const other = await createCa('kubernetes', { nowMs: clock.now() })
  const leftBehind = await leaf(30, {}, other)
  writeFileSync(store, leftBehind.cert + leftBehind.key)
  await clock.advance(10_000)
  expect(pair(), 'of an earlier cluster').toBe(first)
  writeFileSync(store, short.cert + short.key + '\n')
  await clock.advance(10_000)
  expect(pair()).toBe(first)
})

it('explains why the cluster would reject a certificate', async () => {
  const problem = (cert: string, nodeName = 'worker-1') => certificateProblem({ cert, ca: clusterCa.cert, nodeName, nowMs: clock.now() })
  const good = await leaf(10)
  expect(problem(good.cert)).toBeUndefined()
  expect(problem(good.cert, 'worker-2')).toMatch(
    /has the subject "O=system:nodes, CN=system:node:worker-1", but this node needs CN=system:node:worker-2/,
  )
  expect(problem((await leaf(10, { organizations: ['dev'] })).cert)).toContain('needs CN=system:node:worker-1 and O=system:nodes')
  const other = await createCa('another', { nowMs: clock.now() })
  expect(problem((await leaf(10, {}, other)).cert)).toContain('is not signed by the CA in its kubeconfig: its issuer is "CN=another"')
  await clock.advance(11 * dayMs)
  expect(problem(good.cert)).toContain('is valid only from')
})
