import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { LifecycleHandler } from '../../../api/types/core-v1.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { runHook } from './lifecycle-hooks.js'

const target = { container: { name: 'main' }, podIp: '127.0.0.1', exec: () => Promise.reject(new Error('unexpected')) }
const run = (handler: LifecycleHandler): Promise<void> => runHook(handler, target, new VirtualClock(), 10_000)

async function serveErrors() {
  const requests: unknown[] = []
  const server = createServer(({ url, headers }, response) => {
    requests.push([url, headers.authorization])
    response.writeHead(500, { connection: 'close' }).end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return { port: (server.address() as AddressInfo).port, requests }
}

test('an HTTP hook with an unknown port name fails', async () => {
  await expect(run({ httpGet: { path: '/stop', port: 'admin' } })).rejects.toThrow(
    'HTTP lifecycle hook (/stop) for Container "main" failed - error: port "admin" not found',
  )
})

test.each([
  ['HTTP', 'Bearer a'],
  ['HTTPS', undefined],
] as const)('an %s hook succeeds with any HTTP response, and sends the credentials %s', async (scheme, authorization) => {
  const { port, requests } = await serveErrors()
  await run({ httpGet: { path: 'stop', port, scheme, httpHeaders: [{ name: 'Authorization', value: 'Bearer a' }] } })
  expect(requests).toEqual([['/stop', authorization]])
})

test('a tcpSocket hook fails', async () => {
  await expect(run({ tcpSocket: { port: 80 } })).rejects.toThrow('invalid handler')
})
