import { expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import { seededRandom } from '../../base/random.js'
import { resources } from '../../client/resources.js'
import { FakeAccess } from '../testdata/fake-access.js'
import { serviceTarget } from './proxy-targets.js'

const metadata = { name: 'web', namespace: 'ns', labels: { 'kubernetes.io/service-name': 'web' } }

function target(port: { name?: string; port: number }, wanted: string) {
  const access = new FakeAccess()
  access.add(resources.services, { metadata, spec: { ports: [port] } } as KubeObject)
  const endpoints = [{ addresses: ['10.0.0.2'], conditions: { ready: true } }]
  access.add(resources.endpointSlices, { metadata, endpoints, ports: [{ name: port.name ?? '', port: 8444 }] } as KubeObject)
  return serviceTarget({ access, random: seededRandom(1) }, 'ns', wanted)
}

it.each([
  ['the only port, unnamed, by its number, as webhooks ask for it', { port: 443 }, 'https:web:443'],
  ['the only port without a word', { port: 80 }, 'https:web:'],
  ['a named port by its number', { name: 'api', port: 443 }, 'https:web:443'],
  ['a named port by its name', { name: 'api', port: 443 }, 'https:web:api'],
])('resolves a Service to its endpoint: %s', async (_, port, wanted) => {
  expect(await target(port, wanted)).toEqual({ scheme: 'https', host: '10.0.0.2', port: 8444 })
})

it('rejects a port number that the Service does not have', async () => {
  await expect(target({ port: 443 }, 'https:web:444')).rejects.toThrow('no service port 444 found for service "web"')
})
