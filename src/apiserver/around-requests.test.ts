/** Tests request handling that is independent of the resource. */
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ConfigMap } from '../api/types/core-v1.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { testApiServer, type TestApiServer } from '../client/testdata/api-server.js'
import { realClock } from '../base/real-clock.js'
import { compressing } from './http/compress.js'
import type { Headers } from './handler.js'

const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList'

describe('generic request handling', () => {
  let api: TestApiServer
  beforeAll(async () => {
    api = await testApiServer(realClock(), { isServed: ({ group }) => group !== 'batch' })
  })
  afterAll(() => api.stop())
  const get = (path: string, headers = {}) => api.transport.request({ method: 'GET', path, headers })
  const text = ({ body }: { body: Uint8Array }) => new TextDecoder().decode(body)

  it('discovery responds with 304 to a matching ETag', async () => {
    const first = await get('/apis', { accept: aggregated })
    const etag = first.headers['etag'] ?? ''
    expect(first).toMatchObject({ status: 200, headers: { vary: 'Accept', 'cache-control': 'public' } })
    expect(await get('/apis', { accept: aggregated, 'if-none-match': etag })).toMatchObject({ status: 304, headers: { etag } })
    expect((await get('/api', { accept: aggregated, 'if-none-match': etag })).status).toBe(200)
  })

  it('APIs that --runtime-config disables are not served or listed', async () => {
    expect((await get('/apis/batch/v1/jobs')).status).toBe(404)
    expect((await get('/apis/batch/v1')).status).toBe(404)
    expect(text(await get('/apis', { accept: aggregated }))).not.toContain('cronjobs')
    expect(text(await get('/openapi/v3'))).not.toContain('apis/batch')
  })

  it('a timeout in the URL is a Go duration', async () => {
    expect((await get('/api/v1/namespaces?timeout=1m30s')).status).toBe(200)
    expect((await get('/api/v1/namespaces?timeout=0')).status).toBe(200)
    const refused = await get('/api/v1/namespaces?timeout=soon')
    expect([refused.status, text(refused)]).toEqual([400, expect.stringContaining('invalid timeout specified in the request URL')])
  })

  it('only large responses are compressed, and only if the client accepts gzip', async () => {
    const answered = (bytes: number, encoding?: string) =>
      new Promise<{ headers: Headers; body: Buffer }>((resolve) => {
        const chunks: Uint8Array[] = []
        const sink = {
          write: (chunk: Uint8Array) => chunks.push(chunk) > 0,
          drained: () => Promise.resolve(),
          onClose: () => undefined,
          end: () => resolve({ headers, body: Buffer.concat(chunks) }),
        }
        let headers: Headers = {}
        const responder = {
          respond: (_: number, sent: Headers, body: readonly Uint8Array[]) => resolve({ headers: sent, body: Buffer.concat(body) }),
          stream: (_: number, sent: Headers) => {
            headers = sent
            return sink
          },
        }
        compressing(responder, 'GET', encoding).respond(200, { a: 'b' }, [Buffer.alloc(bytes, 'x'), Buffer.from('end')])
      })
    expect((await answered(200_000)).headers).toEqual({ a: 'b' })
    expect((await answered(1_000, 'gzip')).headers).toEqual({ a: 'b' })
    expect((await answered(200_000, 'gzip;q=0')).headers).toEqual({ a: 'b' })
    const long = await answered(200_000, 'deflate, gzip')
    expect(long.headers).toEqual({ a: 'b', 'content-encoding': 'gzip', vary: 'Accept-Encoding' })
    expect(gunzipSync(long.body).toString('utf8', 199_999)).toBe('xend')
  })
})

it('a watch without a time limit ends after --min-request-timeout to twice that', async () => {
  const clock = new VirtualClock()
  const limits = { maxRequestsInFlight: 0, maxMutatingRequestsInFlight: 0, maxRequestBytes: 1e6, requestTimeoutMs: 60_000 }
  const api = await testApiServer(clock, { limits: { ...limits, minRequestTimeoutSeconds: 100 } })
  const events = api.client.resource<ConfigMap>(resources.configMaps).watch({ resourceVersion: '0', namespace: 'none' })
  let isOver = false
  const end = (async () => {
    for await (const event of events) expect(event).toBeUndefined()
    isOver = true
  })()
  await clock.advance(99_000)
  expect(isOver).toBe(false)
  await clock.advance(101_000)
  await end
  await api.stop()
})
