import { expect, it, onTestFinished } from 'vitest'
import { ipFamiliesOf, ipFamilyOf } from '../api/ip-families.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { startCluster } from './cluster.js'

it.each(['ipv6', 'dual'] as const)('gives nodes, pods and Services the families of ipFamily %s', async (ipFamily) => {
  const cluster = await startCluster({ ipFamily, clock: new VirtualClock() })
  onTestFinished(() => cluster.stop())
  const { client } = cluster
  const [namespace, labels] = ['default', { app: 'web' }]
  const metadata = { name: 'web', namespace, labels }
  await cluster.settle()
  await client.resource(resources.pods).create({ metadata, spec: { containers: [{ name: 'web', image: 'web' }] } })
  const service = await client
    .resource(resources.services)
    .create({ metadata, spec: { ipFamilyPolicy: 'PreferDualStack', selector: labels, ports: [{ port: 80 }] } })
  await cluster.advance('10s')

  const families = ipFamiliesOf(ipFamily)
  const { status } = await client.resource(resources.pods).get(namespace, 'web')
  const podIps = status?.podIPs?.map(({ ip }) => ip) ?? []
  expect(podIps).toEqual([...(ipFamily === 'dual' ? ['10.244.0.2'] : []), 'fd00:10:244::2'])
  expect(status?.hostIPs?.map(({ ip }) => ipFamilyOf(ip))).toEqual(families)
  expect(service.spec?.clusterIPs?.map(ipFamilyOf)).toEqual(families)
  const { items } = await client.resource(resources.endpointSlices).list({ namespace, labelSelector: 'kubernetes.io/service-name=web' })
  expect(items.flatMap(({ endpoints = [] }) => endpoints.flatMap(({ addresses }) => addresses)).toSorted()).toEqual(podIps)
})

it('rejects an unknown family', async () => {
  await expect(startCluster({ ipFamily: 'IPv6' as 'ipv6' })).rejects.toThrow("the option ipFamily must be 'ipv4', 'ipv6' or 'dual'")
})
