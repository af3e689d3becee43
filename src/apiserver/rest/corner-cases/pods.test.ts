/** Tests corner cases of pods, their subresources and their admission, as kube-apiserver handles them (`make suite NAME=differential`). */
import { expect, it } from 'vitest'
import { core, merge, spec, useApiServer } from './testdata/requests.js'

const send = useApiServer()

it('computes the QoS class of a new pod, and has no Table for its resize subresource', async () => {
  const { body } = await send('POST', `${core}/pods`, { metadata: { name: 'a' }, spec, status: { qosClass: 'Guaranteed' } })
  expect(body).toHaveProperty('status.qosClass', 'BestEffort')
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io'
  expect((await send('GET', `${core}/pods/a/resize`, undefined, { accept })).code).toBe(406)
})

it('lets a resize omit pod-level resources, but not add claims or empty resources', async () => {
  await send('POST', `${core}/pods`, { metadata: { name: 'sized' }, spec: { ...spec, resources: { requests: { cpu: '1' } } } })
  await send('POST', `${core}/pods`, { metadata: { name: 'unsized' }, spec })
  const resize = async (name: string, resources: object | null) =>
    (await send('PATCH', `${core}/pods/${name}/resize`, { spec: { resources } }, merge)).text
  expect(await resize('sized', null)).toContain('"requests":{"cpu":"1"}')
  expect(await resize('sized', { claims: [{ name: 'a' }] })).toContain('only cpu and memory resources are mutable at pod-level')
  expect(await resize('unsized', {})).toContain('only cpu and memory resources are mutable')
})

it('honors orphanDependents in an eviction', async () => {
  await send('POST', `${core}/pods`, { metadata: { name: 'evicted' }, spec })
  await send('POST', `${core}/pods/evicted/eviction`, { metadata: { name: 'evicted' }, deleteOptions: { orphanDependents: true } })
  expect((await send('GET', `${core}/pods/evicted`)).body).toHaveProperty('metadata.finalizers', ['orphan'])
})

it('drops the disabled fields of an ephemeral container', async () => {
  await send('POST', `${core}/pods`, { metadata: { name: 'b' }, spec })
  const ephemeralContainers = [{ name: 'e', image: 'i', hostCgroupNamespace: true }]
  const { code, body } = await send('PATCH', `${core}/pods/b/ephemeralcontainers`, { spec: { ephemeralContainers } }, merge)
  expect(code).toBe(200)
  expect(body).not.toHaveProperty('spec.ephemeralContainers.0.hostCgroupNamespace')
})

it('forbids creating the default PriorityClass again', async () => {
  const create = () => send('POST', '/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: 'a' }, globalDefault: true })
  await create()
  await expect.poll(async () => (await create()).code).toBe(403)
})

it.each(['../a', 'system-node-critical/'])('finds no PriorityClass by the name %s', async (priorityClassName) => {
  const { text } = await send('POST', `${core}/pods`, { metadata: { name: 'urgent' }, spec: { ...spec, priorityClassName } })
  expect(text).toContain(`no PriorityClass with name ${priorityClassName} was found`)
})

it("rejects an ephemeral container after the pod's ServiceAccount is deleted", async () => {
  await send('POST', `${core}/serviceaccounts`, { metadata: { name: 'brief' } })
  await send('POST', `${core}/pods`, { metadata: { name: 'brief' }, spec: { ...spec, serviceAccountName: 'brief' } })
  const debug = { spec: { ephemeralContainers: [{ name: 'debug', image: 'i' }] } }
  const add = async () => (await send('PATCH', `${core}/pods/brief/ephemeralcontainers?dryRun=All`, debug, merge)).code
  expect(await add()).toBe(200)
  await send('DELETE', `${core}/serviceaccounts/brief`)
  await expect.poll(add).toBe(403)
})

it.each([
  ['Node', { 'topology.kubernetes.io/zone': 'a' }],
  ['', undefined],
])('gives a pod that is bound to a target of kind "%s" the labels %o', async (kind, expected) => {
  const metadata = { name: `zoned${kind.toLowerCase()}` }
  await send('POST', '/api/v1/nodes', { metadata: { ...metadata, labels: { 'topology.kubernetes.io/zone': 'a' } } })
  const onNode = { metadata, spec: { ...spec, nodeName: metadata.name } }
  await expect.poll(async () => (await send('POST', `${core}/pods?dryRun=All`, onNode)).text).toContain('topology.kubernetes.io/zone')
  await send('POST', `${core}/pods`, { metadata, spec })
  expect((await send('POST', `${core}/pods/${metadata.name}/binding`, { metadata, target: { kind, ...metadata } })).code).toBe(201)
  expect(JSON.parse((await send('GET', `${core}/pods/${metadata.name}`)).text).metadata.labels).toEqual(expected)
})
