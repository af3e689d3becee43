import { once } from 'node:events'
import { createServer, get } from 'node:https'
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { createCa, createLeaf } from '../../../../pki/certificates.js'
import { forwardToApi } from './api-route.js'

const addresses = { endpoint: '127.0.0.5', first: '127.0.0.11', second: '127.0.0.12' }

async function listening(server: Server, host: string, port: number) {
  await once(server.listen(port, host), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

it.skipIf(process.platform !== 'linux').each([
  [{ endpoint: 200, first: 200 }, 'endpoint'],
  [{ first: 500, second: 200 }, 'second'],
  [{ first: 'hangs', second: 500 }, 'second'],
  [{}, 'no server'],
])('with the servers %j, a client reaches: %s (needs Linux)', async (servers, reached) => {
  const nowMs = Date.now()
  const ca = await createCa('kubernetes', { nowMs })
  const leaf = await createLeaf(ca, { commonName: 'a', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
  const route = { apiAddresses: [addresses.endpoint], fallbackAddresses: [addresses.first, addresses.second] }
  const gateway = createTcpServer((client) => void forwardToApi(client, route, port))
  const port = await listening(gateway, '127.0.0.1', 0)
  for (const [name, status] of Object.entries(servers)) {
    const server = createServer(leaf, (_, response) => {
      if (status !== 'hangs') response.writeHead(Number(status)).end(name)
    })
    await listening(server, addresses[name as keyof typeof addresses], port)
  }

  const response = once(get({ host: '127.0.0.1', port, ca: ca.cert, agent: false }), 'response')

  expect(await response.then(([body]) => text(body)).catch(() => 'no server')).toBe(reached)
})
