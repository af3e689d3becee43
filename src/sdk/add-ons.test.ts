import { expect, onTestFinished, test } from 'vitest'
import type { Service } from '../api/types/core-v1.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { startCluster } from './cluster.js'

const metadata = { name: 'web', namespace: 'default' }

async function start(): ReturnType<typeof startCluster> {
  const cluster = await startCluster({ clock: new VirtualClock() })
  onTestFinished(() => cluster.stop())
  return cluster
}

test('an autoscaler acts on the scripted usage, which a killed node no longer reports', async () => {
  const cluster = await start()
  const labels = { app: 'web' }
  const containers = [{ name: 'app', image: 'app', resources: { requests: { cpu: '100m' } } }]
  const template = { metadata: { labels, annotations: { 'sim.quorate.dev/cpu': '200m' } }, spec: { containers } }
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }
  await cluster.apply([
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { selector: { matchLabels: labels }, template } },
    { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata, spec: { scaleTargetRef, maxReplicas: 3 } },
  ])
  await cluster.advance('2m')
  const metrics = cluster.client.resource({ group: 'metrics.k8s.io', version: 'v1beta1', resource: 'nodes' })
  expect((await metrics.list()).items).toMatchObject([{ usage: { cpu: '600000000n' } }])
  await cluster.kill('node-1')
  expect((await metrics.list()).items).toEqual([])
})

test('a LoadBalancer Service gets an address, unless it has one', async () => {
  const cluster = await start()
  const services = cluster.client.resource<Service>(resources.services)
  await services.create({ metadata, spec: { type: 'LoadBalancer', ports: [{ port: 80 }] } })
  await cluster.advance('1s')
  const service = await services.get('default', 'web')
  expect(service.status?.loadBalancer?.ingress).toMatchObject([{ ip: '172.19.0.1' }])
  const status = { loadBalancer: { ingress: [{ hostname: 'lb.example.com' }] } }
  await services.updateStatus({ ...service, status })
  await cluster.advance('1s')
  expect((await services.get('default', 'web')).status).toEqual(status)
})
