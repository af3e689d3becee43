import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Patient, resources, startPatient } from '../../testdata/patient.js'
import { loadBalancer } from './load-balancer.js'
import { serviceOf } from './testdata/objects.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient({ controllers: ['*', '-load-balancer-address-controller'] })
})
afterAll(() => patient.stop())

test('a Service that waits too long for an address is reported with any warning event', async () => {
  const services = patient.client.resource(resources.services)
  for (const name of ['a', 'b', 'refused']) await services.create(serviceOf(name, { type: 'LoadBalancer' }))
  const done = await services.create(serviceOf('done', { type: 'LoadBalancer' }))
  await services.updateStatus({ ...done, status: { loadBalancer: { ingress: [{ ip: '192.0.2.7' }] } } })
  await patient.client.resource(resources.events).create({
    metadata: { name: 'refused.1', namespace: 'default' },
    type: 'Warning',
    reason: 'SyncLoadBalancerFailed',
    involvedObject: { kind: 'Service', namespace: 'default', name: 'refused' },
    source: { component: 'service-controller' },
    message: 'Error syncing load balancer: quota exceeded',
  })
  expect(await patient.findings(loadBalancer)).toEqual([])
  await patient.clock.advance(301_000)
  expect(await patient.findings(loadBalancer)).toMatchObject([
    { cause: 'the load balancer controller has assigned no address to Service default/a and 1 more', confidence: 'likely' },
    { cause: 'Service default/refused has no load balancer: Error syncing load balancer: quota exceeded' },
  ])

  await services.delete('default', 'done')
  const [withoutController] = await patient.findings(loadBalancer)
  expect(withoutController).toMatchObject({
    cause: expect.stringMatching(/^no load balancer controller/),
    remedy: expect.stringContaining('MetalLB'),
  })

  const labels = { 'svccontroller.k3s.cattle.io/svcname': 'a' }
  const spec = { containers: [{ name: 'lb', image: 'klipper-lb' }] }
  await patient.client.resource(resources.pods).create({ metadata: { namespace: 'default', name: 'svclb-a', labels }, spec })
  const [ofK3s] = await patient.findings(loadBalancer)
  expect([ofK3s.because, ofK3s.remedy]).toMatchObject([[{ name: 'svclb-a' }], expect.not.stringContaining('MetalLB')])
})
