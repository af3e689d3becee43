import { expect, it, onTestFinished, vi } from 'vitest'
import { VirtualClock } from '../base/virtual-clock.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import { createNode, createPod, node, pod, testScheduler } from './testdata/scheduler.js'

async function addNode(client: Client): Promise<void> {
  await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
  await createNode(client, node('a', { allocatable: { cpu: '1' } }))
}

it("keeps a bound pod's resources reserved for as long as the watch does not report the binding", async () => {
  const clock = new VirtualClock()
  const { api, client, events, stop } = await testScheduler({}, addNode, undefined, clock)
  onTestFinished(stop)
  const { request } = api.transport
  const accepted = { status: 201, headers: {}, body: new TextEncoder().encode('{}') }
  vi.spyOn(api.transport, 'request').mockImplementation(async (each) => (each.path.includes('/binding') ? accepted : request(each)))
  async function schedule(name: string): Promise<string> {
    await createPod(client, pod(name, { requests: { cpu: '1' } }))
    return vi.waitUntil(() => clock.advance(10).then(() => events.find((event) => event.includes(` ${name}: `))), 10_000)
  }
  expect(await schedule('first')).toContain('Scheduled')
  await clock.advance(3_600_000)
  expect(await schedule('second')).toContain('Insufficient cpu')
})
