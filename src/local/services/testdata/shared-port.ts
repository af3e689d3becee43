/** A program that forwards Services of three clusters on one port, and prints each Service's URL, response and note as JSON. */
import type { Service } from '../../../api/types/core-v1.js'
import { silentLogger } from '../../../base/logger.js'
import { loadBalancerCidr } from '../../config/layout/components.js'
import { firstBlock } from '../../home/port-allotment.js'
import { serveConnections } from '../../relay.js'
import { connectTo } from '../../linux/container-host/tunnel.js'
import { Forwarder } from '../forwarder.js'
import { clusterForwards, loopback, viaNodePort } from '../forwards.js'
import { portUrl } from '../service-urls.js'

const port = 8_080
const [assigned = ''] = loadBalancerCidr('hosts', firstBlock).split('/')
const service = (name: string, year: number, nodePort: number, ip: string = assigned): Service => ({
  metadata: { name, creationTimestamp: `${year}-01-01T00:00:00Z` },
  spec: { type: 'LoadBalancer', ports: [{ port, nodePort }] },
  status: { loadBalancer: { ingress: [{ ip }] } },
})
const clusters = [
  [service('newer', 2021, 30_001), service('older', 2020, 30_002)],
  [service('other', 2020, 30_001)],
  [service('stored', 2020, 30_003, '127.105.0.1')],
]

const results: unknown[] = []
for (const services of clusters) {
  const forwarder = new Forwarder({
    logger: silentLogger,
    isDirect: () => false,
    async connect(forward) {
      const response = `HTTP/1.0 200 OK\r\n\r\n${forward.service?.name}`
      const pod = await serveConnections({ host: loopback, port: 0 }, (client) => client.once('data', () => client.end(response)))
      return connectTo(loopback, pod.port ?? 0, true)
    },
  })
  await forwarder.update(clusterForwards(services, viaNodePort))
  for (const { metadata } of services) {
    const own = forwarder.statuses().filter(({ forward }) => forward.service?.name === metadata.name)
    const { url = '', note } = portUrl({ port }, own)
    results.push({ url, note, response: await (await fetch(url)).text() })
  }
}
process.stdout.write(JSON.stringify(results), () => process.exit())
