/** The DNS server under test. It serves 10,000 Services with 50,000 endpoints, and changes some of them on request. */
import { createSocket } from 'node:dgram'
import type { KubeObject } from '../src/api/object.js'
import { silentLogger } from '../src/base/logger.js'
import { Metrics } from '../src/base/metrics.js'
import { realRandom, seededRandom } from '../src/base/random.js'
import type { Client, WatchEvent, WatchOptions } from '../src/client/client.js'
import { DnsInstance } from '../src/dns/instance.js'
import { dnsLog } from '../src/dns/log.js'
import { dnsMetrics } from '../src/dns/metrics.js'
import { machineNetwork } from '../src/dns/sockets/machine.js'
import { clock } from './processes.js'

export const services = 10_000
const endpointsEach = 5
const changesPerSecond = 200

/** kubeadm's Corefile with free ports. External names come from the hosts plugin, through the cache. */
const corefile = `
.:0 {
    bind 127.0.0.1
    errors
    kubernetes cluster.local in-addr.arpa ip6.arpa {
        pods insecure
        fallthrough in-addr.arpa ip6.arpa
        ttl 30
    }
    prometheus 127.0.0.1:0
    cache 30 {
        disable success cluster.local
        disable denial cluster.local
    }
    hosts none {
        192.0.2.1 www.example.com
    }
    loadbalance
}`

const ipOf = (prefix: string, at: number) => `${prefix}.${(at >> 8) & 255}.${at & 255}`

function objectOf(resource: string, at: number, version: number): object {
  const headless = at % 10 === 0
  const ports = [{ name: 'http', port: 80, protocol: 'TCP' }]
  const metadata = { name: `svc-${at}`, namespace: 'default', uid: `${resource}-${at}`, resourceVersion: `${version}` }
  if (resource === 'services') return { metadata, spec: { clusterIP: headless ? 'None' : ipOf('10.96', at), ports } }
  const endpoints = Array.from({ length: endpointsEach }, (_, n) => ({
    addresses: [ipOf(`10.${100 + ((n + version) % 100)}`, at)],
    conditions: { ready: true },
  }))
  const labels = { 'kubernetes.io/service-name': `svc-${at}` }
  return { metadata: { ...metadata, name: `svc-${at}-x`, labels }, addressType: 'IPv4', endpoints, ports }
}

function objects(resource: string): object[] {
  if (resource === 'namespaces') return [{ metadata: { name: 'default', uid: 'ns' } }]
  return Array.from({ length: services }, (_, at) => objectOf(resource, at, 1))
}

/**
 * Returns a fake client whose EndpointSlices and Services change while `changing()` is true. It parses events from JSON, as a real one
 * does.
 */
function clientOf(changing: () => boolean): Client {
  const random = seededRandom(3)
  const resource = (of: { resource: string }) => ({
    of,
    async *watchBatches({ signal }: WatchOptions) {
      yield objects(of.resource).map((object) => ({ type: 'ADDED', object }))
      const annotations = { 'k8s.io/initial-events-end': 'true' }
      yield [{ type: 'BOOKMARK', object: { metadata: { resourceVersion: '1', annotations } } }]
      const share = { endpointslices: 0.9, services: 0.1 }[of.resource] ?? 0
      let due = 0
      for (let version = 2; !signal?.aborted; ) {
        await clock.sleep(10)
        if (changing()) due += (changesPerSecond / 100) * share
        const lines: string[] = []
        for (; due >= 1; due--) {
          const object = objectOf(of.resource, Math.floor(random.next() * services), version++)
          lines.push(JSON.stringify({ type: 'MODIFIED', object }))
        }
        if (lines.length > 0) yield lines.map((line) => JSON.parse(line) as WatchEvent<KubeObject>)
      }
    },
  })
  return { resource, close: () => Promise.resolve() } as unknown as Client
}

/** Sends its port to the parent process. The message "change" starts the object changes, and any other message makes it exit. */
export async function serve(): Promise<void> {
  const registry = new Metrics()
  let isChanging = false
  process.on('message', (message) => {
    if (message !== 'change') process.exit(0)
    isChanging = true
  })
  const instance = new DnsInstance({
    clock,
    random: realRandom(),
    logger: silentLogger,
    registry,
    log: dnsLog((line) => line.startsWith('[ERROR]') && console.error(line)),
    metrics: dnsMetrics(registry, 'bench'),
    network: machineNetwork(),
    readFile: () => '',
    cluster: () => clientOf(() => isChanging),
    fail: (error) => console.error(error),
    readCorefile: () => ({ file: 'Corefile', text: corefile, environment: () => undefined, port: 53, readFiles: () => [] }),
    banner: [],
    quiet: true,
  })
  await instance.start()
  process.send?.({ port: instance.ports[0] })
}

/** Echoes every packet, to measure the overhead of the host, Node.js and the load generator. */
export function echo(): void {
  const socket = createSocket('udp4')
  socket.on('message', (bytes, { port, address }) => socket.send(bytes, port, address))
  socket.bind(0, '127.0.0.1', () => process.send?.({ port: socket.address().port }))
  process.on('message', () => process.exit(0))
}
