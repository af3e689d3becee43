import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import type { ServiceSpec } from '../api/types/core-v1.js'
import { silentLogger } from '../base/logger.js'
import { Metrics } from '../base/metrics.js'
import { seededRandom } from '../base/random.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { configOf } from './config.js'
import { LocalhostNodePorts, localhostRoutes } from './localhost-node-ports.js'
import { proxiedService } from './model/frontend.js'
import { listensOnLocalhost } from './node-view.js'
import { proxyMetrics } from './proxy-metrics.js'
import recorded from './testdata/localhost-listeners.json' with { type: 'json' }
import { localhostServices, localNode } from './testdata/localhost-services.js'
import { service, slice } from './testdata/objects.js'

const portOf = (server: Server): number => (server.address() as AddressInfo).port

/** Replies only after the client has finished sending, which needs a half-open connection. */
async function backend(name: string): Promise<Server> {
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.resume().on('end', () => socket.end(name)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return server
}

/** Returns a proxy for a Service with one endpoint on this node and one on another. `occupant` still has the NodePort. */
async function setUp(spec: Partial<ServiceSpec> = {}) {
  const [occupant, here, there] = await Promise.all([backend('occupant'), backend('here'), backend('there')])
  const nodePort = portOf(occupant)
  const slices = Object.entries({ here, there }).map(([nodeName, server]) =>
    slice('web', [{ address: '127.0.0.1', nodeName }], { name: nodeName, port: portOf(server) }),
  )
  const metrics = new Metrics()
  const deps = { clock: new VirtualClock(), random: seededRandom(1), logger: silentLogger, metrics: proxyMetrics(metrics, ['IPv4']) }
  const proxy = new LocalhostNodePorts('IPv4', deps)
  onTestFinished(() => proxy.close())
  const web = service('web', { type: 'NodePort', port: { nodePort }, ...spec })
  proxy.put('default/web', proxiedService(web, slices, 'IPv4', { name: 'here', zone: '' }).frontends)
  const call = (): Promise<string> => text(connect(nodePort, '127.0.0.1').end('request'))
  return { proxy, occupant, metrics, call }
}

it.each<[string, Partial<ServiceSpec>, unknown[]]>([
  ['all endpoints', {}, ['here', 'there']],
  ['local endpoints with externalTrafficPolicy Local', { externalTrafficPolicy: 'Local' }, ['here']],
  ['one endpoint with session affinity', { sessionAffinity: 'ClientIP' }, [expect.any(String)]],
])('forwards to %s', async (_, spec, expected) => {
  const { proxy, occupant, call } = await setUp(spec)
  occupant.close()
  await proxy.sync()
  const replies = await Promise.all(Array.from({ length: 20 }, call))
  expect([...new Set(replies)].sort()).toEqual(expected)
})

it('retries a port that is in use, and releases it with its Service', async () => {
  const { proxy, occupant, metrics, call } = await setUp({ externalTrafficPolicy: 'Local' })
  await proxy.sync()
  expect(metrics.text()).toContain('listener_creation_failures_total{ip_family="IPv4"} 1')
  occupant.close()
  await proxy.sync()
  expect(await call()).toBe('here')
  proxy.put('default/web', [])
  await proxy.sync()
  await expect(call()).rejects.toThrow('ECONNREFUSED')
})

function listenersWith(mode, nodePortAddresses) {
  const { rules } = configOf({ mode, nodePortAddresses }, '')
  const families = Object.entries({ IPv4: '127.0.0.1', IPv6: '[::1]' }).filter(([family]) => listensOnLocalhost(family, rules))
  return families.flatMap(([family, host]) =>
    localhostServices
      .flatMap((each) => localhostRoutes(proxiedService(each.service, each.slices, family, { name: localNode, zone: '' }).frontends))
      .map(({ nodePort }) => `${host}:${nodePort}`),
  )
}

it.each(recorded.cases)("listens where upstream's kube-proxy does with $nodePortAddresses", ({ nodePortAddresses, listeners }) => {
  expect(listenersWith('nftables', nodePortAddresses)).toEqual(listeners)
})

it('has no listeners in iptables mode, where the kernel routes the ports', () => {
  expect(listenersWith('iptables', ['localhost'])).toEqual([])
})
