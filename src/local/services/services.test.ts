import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import type { Service, ServicePort } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { freePort } from '../../base/testdata/free-ports.js'
import { connectTo } from '../linux/container-host/tunnel.js'
import { Forwarder } from './forwarder.js'
import { loopback, serviceForwards, viaNodePort, viaPodPort } from './forwards.js'
import { portUrl } from './service-urls.js'

const balanced = (ports: ServicePort[], ip = loopback): Service => ({
  metadata: { namespace: 'shop', name: 'web' },
  spec: { type: 'LoadBalancer', selector: { app: 'web' }, ports },
  status: { loadBalancer: { ingress: [{ ip }] } },
})

/** Responds with 8 MiB, but only after the client has finished sending. */
async function backend() {
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.resume().on('end', () => socket.end(Buffer.alloc(2 ** 23))))
  await once(server.listen(0, loopback), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

function forwarderTo(port: number) {
  const forwarder = new Forwarder({ logger: silentLogger, connect: () => connectTo(loopback, port, true), isDirect: () => false })
  onTestFinished(() => forwarder.update([]))
  return forwarder
}

async function bytesFrom(port: number) {
  let bytes = 0
  for await (const chunk of connect(port, loopback).end()) bytes += chunk.length
  return bytes
}

it('listens only on loopback addresses, whatever the status of a Service says, and only for TCP', () => {
  const ports: ServicePort[] = [
    { port: 80, nodePort: 30_080 },
    { port: 53, nodePort: 30_053, protocol: 'UDP' },
  ]
  expect(serviceForwards(balanced(ports, '0.0.0.0'), viaNodePort).map(({ listen }) => listen)).toEqual([{ host: loopback, port: 30_080 }])
  expect(portUrl(ports[1]!, []).note).toBe('only TCP ports are forwarded')
})

it('finds a named port in the pods that the Service selects', () => {
  const pod = (app: string, containerPort: number) => ({
    metadata: { namespace: 'shop', labels: { app } },
    spec: { containers: [{ name: 'c', ports: [{ name: 'http', containerPort }] }] },
  })
  const service = balanced([{ port: 80, targetPort: 'http' }])
  expect(serviceForwards(service, viaPodPort([pod('db', 1), pod('web', 8080)]))).toMatchObject([{ targetPort: 8080 }])
  expect(serviceForwards(service, viaPodPort([]))).toEqual([])
})

it('passes a whole response to a client that has finished sending, and stops listening when the Service is deleted', async () => {
  const forwarder = forwarderTo(await backend())
  const nodePort = await freePort()
  await forwarder.update(serviceForwards(balanced([{ port: 80, nodePort }], '192.0.2.1'), viaNodePort))
  expect(await bytesFrom(nodePort)).toBe(2 ** 23)
  await forwarder.update([])
  await expect(bytesFrom(nodePort)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
})

it('reports a URL that works when the ports of a Service are in use', async () => {
  const taken = await backend()
  const forwarder = forwarderTo(await backend())
  const port = { port: taken, nodePort: taken, name: 'https' }
  await forwarder.update(serviceForwards(balanced([port]), viaNodePort))
  const { url = '', note } = portUrl(port, forwarder.statuses())
  expect(note).toBe(`it is not at 127.0.0.1:${taken}, because that port is not available (EADDRINUSE)`)
  expect(url).toMatch(new RegExp(`^https://127.0.0.1:(?!${taken})`))
  expect(await bytesFrom(Number(new URL(url).port))).toBe(2 ** 23)
})
