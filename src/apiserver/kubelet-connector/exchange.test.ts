import { getEventListeners, once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { dialer } from './dial.js'
import { type Call, exchange } from './exchange.js'

it('leaves no listener on a signal that outlives the request', async () => {
  const server = createServer((_, response) => response.setHeader('connection', 'close').end('log')).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { signal } = new AbortController()
  const sink = { write: () => true, end: () => undefined, onClose: () => undefined }
  const call = { request: { signal }, responder: { stream: () => sink } } as unknown as Call
  const endpoint = { scheme: 'http', host: '127.0.0.1', port: (server.address() as AddressInfo).port } as const
  const finished = exchange(dialer({}), endpoint, { method: 'GET', path: '/', headers: {}, errorsAsStatus: true }, call)
  expect(getEventListeners(signal, 'abort')).toHaveLength(1)
  await finished
  await expect.poll(() => getEventListeners(signal, 'abort')).toEqual([])
})
