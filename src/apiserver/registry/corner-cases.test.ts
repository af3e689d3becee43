/** Tests writes whose result depends on a detail, such as an empty list or a null key. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { GroupVersionResource, UnknownObject } from '../../api/object.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

let api: TestApiServer
const clientOf = (resource: GroupVersionResource) => api.client.resource<UnknownObject>(resource)
const named = (name: string) => ({ name, namespace: 'default' })
const containers = [{ name: 'c', image: 'i' }]

beforeAll(async () => {
  api = await testApiServer(realClock())
  await clientOf(resources.serviceAccounts).create({ metadata: named('default') })
})
afterAll(() => api.stop())

describe('an empty list or map', () => {
  const tryPod = (spec: object) =>
    clientOf(resources.pods).create({ metadata: named('a'), spec: { containers, ...spec } }, { dryRun: true })

  it('is forbidden as the claims of a pod and as the groups of a Windows pod', async () => {
    await expect(tryPod({ resources: { claims: [] } })).rejects.toThrow('spec.resources.claims: Forbidden')
    await expect(tryPod({ resources: { claims: [], limits: { cpu: '1' } } })).rejects.toThrow('spec.resources.claims: Forbidden')
    await expect(tryPod({ os: { name: 'windows' }, securityContext: { supplementalGroups: [] } })).rejects.toThrow('for a windows pod')
  })

  it.each([{ resources: { limits: {}, claims: null } }, { os: { name: 'windows' }, securityContext: { sysctls: [] } }])(
    'is accepted in %j',
    async (spec) => {
      await expect(tryPod(spec)).resolves.toMatchObject({ kind: 'Pod' })
    },
  )

  it('is forbidden inside the resources of an ephemeral container', async () => {
    const pods = clientOf(resources.pods)
    await pods.create({ metadata: named('debugged'), spec: { containers } })
    const debug = (requirements: object) => {
      const body = { spec: { ephemeralContainers: [{ name: 'e', image: 'i', resources: requirements }] } }
      return pods.patch('default', 'debugged', { type: 'merge', body }, { subresource: 'ephemeralcontainers' })
    }
    await expect(debug({ limits: {} })).rejects.toThrow('cannot be set for an Ephemeral Container')
    await expect(debug({})).resolves.toMatchObject({ spec: { ephemeralContainers: [{ name: 'e' }] } })
  })

  it("clears a pod's claim statuses, which an omitted list keeps", async () => {
    const pods = clientOf(resources.pods)
    await pods.create({
      metadata: named('claiming'),
      spec: { containers, resourceClaims: [{ name: 'a', resourceClaimTemplateName: 't' }] },
    })
    const write = async (resourceClaimStatuses: object[] | null) => {
      const body = { status: { resourceClaimStatuses } }
      return (await pods.patch('default', 'claiming', { type: 'merge', body }, { subresource: 'status' })).status
    }
    await write([{ name: 'a', resourceClaimName: 'b' }])
    expect(await write(null)).toHaveProperty('resourceClaimStatuses')
    expect(await write([])).not.toHaveProperty('resourceClaimStatuses')
  })

  it('counts as set in a ResourceSlice', async () => {
    const spec = { driver: 'example.com', pool: { name: 'p', resourceSliceCount: 1 }, allNodes: true, devices: [{ name: 'd' }] }
    const trySlice = (more: object) =>
      clientOf(resources.resourceSlices).create({ metadata: { name: 'a' }, spec: { ...spec, ...more } }, { dryRun: true })
    await expect(trySlice({ sharedCounters: [] })).rejects.toThrow('only one of')
    await expect(trySlice({ devices: [] })).resolves.toMatchObject({ kind: 'ResourceSlice' })
  })

  it('changes an immutable Secret or ConfigMap, except as the data of a ConfigMap', async () => {
    const [secrets, maps] = [clientOf(resources.secrets), clientOf(resources.configMaps)]
    const object = { metadata: named('fixed'), immutable: true }
    await Promise.all([secrets.create(object), maps.create(object)])
    await expect(secrets.update({ ...object, data: {} })).rejects.toThrow('data: Forbidden')
    await expect(maps.update({ ...object, binaryData: {} })).rejects.toThrow('binaryData: Forbidden')
    await expect(secrets.update(object)).resolves.toMatchObject(object)
    await expect(maps.update({ ...object, data: {} })).resolves.toMatchObject(object)
  })
})

it('adds an applied port whose protocol is null as another port', async () => {
  const apply = (port: object) => {
    const body = { apiVersion: 'v1', kind: 'Service', metadata: named('web'), spec: { ports: [{ name: 'http', port: 80, ...port }] } }
    return clientOf(resources.services).patch('default', 'web', { type: 'apply', body }, { fieldManager: 'test' })
  }
  await apply({ protocol: null })
  await expect(apply({ protocol: null })).rejects.toThrow('spec.ports[1].name: Duplicate value')
  await expect(apply({})).resolves.toMatchObject({ spec: { ports: [{ protocol: 'TCP' }] } })
})

describe("the default in a CRD's schema", () => {
  const tryField = (a: object) => {
    const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties: { a } } } }
    const spec = { group: 'example.com', scope: 'Cluster', names: { plural: 'ws', kind: 'W' }, versions: [version] }
    const definitions = clientOf({ group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' })
    return definitions.create({ metadata: { name: 'ws.example.com' }, spec }, { dryRun: true })
  }

  it.each([
    { type: 'boolean', default: 'yes' },
    { 'x-kubernetes-int-or-string': true, format: 'int-or-string', default: 1 },
  ])('is rejected in %j', async (field) => {
    await expect(tryField(field)).rejects.toThrow('must be of type')
  })

  it.each([
    { type: 'integer', format: 'uint32', default: -1 },
    { type: 'boolean', format: 'flag', default: 'yes' },
    { 'x-kubernetes-int-or-string': true, format: 'int-or-string', default: '1%' },
    { 'x-kubernetes-int-or-string': true, default: 1 },
  ])('is accepted in %j', async (field) => {
    await expect(tryField(field)).resolves.toMatchObject({ kind: 'CustomResourceDefinition' })
  })
})

describe('a quantity in another form', () => {
  const specWith = (memory: string) => ({ containers: [{ ...containers[0], resources: { limits: { memory } } }] })
  const patch = (resource: GroupVersionResource, name: string, spec: object) =>
    clientOf(resource).patch('default', name, { type: 'strategic', body: { spec } })

  it.each([resources.deployments, resources.daemonSets, resources.statefulSets])('keeps the generation of $resource', async (resource) => {
    const labels = { app: 'sized' }
    const template = (memory: string) => ({ metadata: { labels }, spec: specWith(memory) })
    const { metadata } = await clientOf(resource).create({
      metadata: named('sized'),
      spec: { selector: { matchLabels: labels }, template: template('1Gi') },
    })
    const same = await patch(resource, 'sized', { template: template('1073741824') })
    expect([same.metadata.generation, same.metadata.annotations]).toEqual([1, metadata.annotations])
    expect(same).toMatchObject({ spec: { template: template('1073741824') } })
    expect((await patch(resource, 'sized', { template: template('1G') })).metadata.generation).toBe(2)
  })

  it('is no change of an immutable field', async () => {
    await clientOf(resources.pods).create({ metadata: named('sized'), spec: specWith('1Gi') })
    expect((await patch(resources.pods, 'sized', specWith('1073741824'))).metadata.generation).toBe(1)
    await expect(patch(resources.pods, 'sized', specWith('1G'))).rejects.toThrow('pod updates may not change fields')
  })
})
