import { expect, onTestFinished, test } from 'vitest'
import { resources } from '../../client/resources.js'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'
import { References } from './references.js'

test.each([
  ['waits', {}, 'Pending', /^Error: couldn't find key password in Secret default\/db\. This pod is simulated/],
  ['starts if the kubelet is permissive', { permissive: true }, 'Running', /starts without the data .* couldn't find key password/],
  ['is left to its runtime if it is real', { isSimulated: () => false }, 'Running', /^$/],
])("a kubelet's pod that lacks a key %s", async (_, simulation, phase, warning) => {
  const node = await SimKubelet.start((options) => new SimRuntime(options), { simulation })
  onTestFinished(() => node.stop())
  await node.api.client.resource(resources.secrets).create({ metadata: { namespace: 'default', name: 'db' } })
  const env = [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } }]
  await node.run('app', { containers: [{ name: 'main', image: 'app', env }] })
  expect((await node.get('app')).status?.phase).toBe(phase)
  expect((await node.eventsOf('app')).find(({ type }) => type === 'Warning')?.message ?? '').toMatch(warning)
})

const mounting = { name: 'user', image: 'app', volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }

test.each([
  ['no container', {}, 'Running'],
  ['a container', { containers: [mounting] }, 'Pending'],
  ['an init container', { initContainers: [mounting] }, 'Pending'],
])('a pod whose missing Secret %s mounts', async (_, spec, phase) => {
  const node = await SimKubelet.start((options) => new SimRuntime(options), { simulation: {} })
  onTestFinished(() => node.stop())
  const volumes = [{ name: 'tls', secret: { secretName: 'tls' } }]
  await node.run('app', { containers: [{ name: 'main', image: 'app' }], volumes, ...spec })
  expect((await node.get('app')).status?.phase).toBe(phase)
})

test('a new pod waits for a Secret that was deleted after another pod had used it', async () => {
  const node = await SimKubelet.start((options) => new SimRuntime(options), { simulation: {} })
  onTestFinished(() => node.stop())
  const secrets = node.api.client.resource(resources.secrets)
  await secrets.create({ metadata: { namespace: 'default', name: 'db' } })
  const spec = { containers: [{ name: 'main', image: 'app', envFrom: [{ secretRef: { name: 'db' } }] }] }
  await node.run('first', spec)
  await secrets.delete('default', 'db')
  await node.run('second', spec)
  expect([(await node.get('first')).status?.phase, (await node.get('second')).status?.phase]).toEqual(['Running', 'Pending'])
})

test('pods that start together share requests, but not one that was sent before they arrived', async () => {
  let requests = 0
  const get = async () => (++requests === 1 ? { metadata: {} } : undefined)
  const references = new References({ resource: () => ({ get }) } as never)
  const containers = [{ name: 'main', volumeMounts: [{ name: 'db', mountPath: '/db' }] }]
  const pod = { metadata: { namespace: 'default' }, spec: { containers, volumes: [{ name: 'db', secret: { secretName: 'db' } }] } }
  const results = await Promise.allSettled([1, 2, 3].map(() => references.mount(pod, () => undefined)))
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected'])
  expect(requests).toBe(2)
})
