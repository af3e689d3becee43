import { describe, expect, it, onTestFinished } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import type { ConfigMap, PodTemplate } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { ApiServerOptions } from '../server.js'
import { FaultyStore } from '../testdata/faulty-store.js'
import { encodeWithinLimit } from './object-size.js'

const mib = 2 ** 20
const fromEtcd = 'etcdserver: request is too large'
const custom = (text: string): UnknownObject => ({ apiVersion: 'example.com/v1', kind: 'Scan', metadata: { name: 'a' }, text })
const sized = (bytes: number): UnknownObject => custom('x'.repeat(bytes - JSON.stringify(custom('')).length))
const encoding = (object: UnknownObject, old?: UnknownObject) => () => encodeWithinLimit({}, { dryRun: false }, object, old)

describe('the size of an object', () => {
  it('is limited to 1.5 MiB, with the errors of Kubernetes', () => {
    expect(encoding(sized(1.5 * mib))).not.toThrow()
    expect(encoding(sized(1.5 * mib + 1))).toThrow(fromEtcd)
    expect(encoding(sized(3 * mib))).toThrow('trying to send message larger than max (3145728 vs. 2097152)')
  })

  it("is that of Go's JSON for a custom resource, and of protobuf for a built-in kind", () => {
    const text = '<'.repeat(0.3 * mib)
    expect(encoding(custom(text))).toThrow(fromEtcd)
    expect(encoding({ apiVersion: 'v1', kind: 'ConfigMap', metadata: {}, data: { a: '"'.repeat(mib) } })).not.toThrow()
    expect(encoding({ apiVersion: 'v1', kind: 'ConfigMap', metadata: {}, data: { a: 'x'.repeat(1.6 * mib) } })).toThrow(fromEtcd)
  })

  it("counts a schema once if all of a CRD's versions have it", () => {
    const crd = (...letters: string[]): UnknownObject => ({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: {},
      spec: { versions: letters.map((letter) => ({ schema: { openAPIV3Schema: { description: letter.repeat(0.9 * mib) } } })) },
    })
    expect(encoding(crd('a', 'a'))).not.toThrow()
    expect(encoding(crd('a', 'b'))).toThrow(fromEtcd)
  })

  it('can shrink, or grow a little, only if the stored object is already too large', () => {
    const old = sized(1_900_000)
    expect(encoding(sized(1.75 * mib), old)).not.toThrow()
    expect(encoding(sized(1_904_000), old)).not.toThrow()
    expect(encoding(sized(1.875 * mib), old)).toThrow(fromEtcd)
    expect(encoding(sized(1.5 * mib + 1), sized(1.5 * mib))).toThrow(fromEtcd)
  })

  it('is limited only to 8 MiB in a dry run', () => {
    expect(encodeWithinLimit({}, { dryRun: true }, sized(2 * mib))).toHaveLength(2 * mib)
    expect(() => encodeWithinLimit({}, { dryRun: true }, sized(8 * mib + 1))).toThrow('the limit is 8388608')
  })

  it('is limited to the 2 MiB that Kubernetes sends if the store has its own limit', () => {
    expect(encodeWithinLimit({ storeLimitsSize: true }, { dryRun: false }, sized(2 * mib))).toHaveLength(2 * mib)
    expect(() => encodeWithinLimit({ storeLimitsSize: true }, { dryRun: false }, sized(2 * mib + 1))).toThrow('larger than max')
  })
})

describe('a write', () => {
  async function start(options: Partial<ApiServerOptions> = {}) {
    const api = await testApiServer(realClock(), options)
    onTestFinished(() => api.stop())
    return api.client
  }

  it('drops managedFields if the object fits only without them, unless it is an apply', async () => {
    const maps = (await start()).resource<ConfigMap>(resources.configMaps)
    const data = Object.fromEntries(Array.from({ length: 4000 }, (_, at) => [String(at).padEnd(220, 'k'), '']))
    const map = (name: string): ConfigMap => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' }, data })
    expect((await maps.create(map('created'))).metadata.managedFields).toBeUndefined()
    await maps.create({ ...map('patched'), data: { a: 'b' } })
    expect((await maps.patch('default', 'patched', { type: 'merge', body: { data } })).metadata.managedFields).toBeUndefined()
    const applying = maps.patch('default', 'applied', { type: 'apply', body: map('applied') }, { fieldManager: 'test' })
    await expect(applying).rejects.toMatchObject({ code: 500, status: { message: fromEtcd } })
  })

  it.each([
    [true, 500],
    [false, undefined],
  ])("above 1.5 MiB, if etcd's limit only makes room for JSON (%s), fails with %s", async (isRaised, code) => {
    const client = await start({ storeLimitsSize: true, isRaisedForJson: async () => isRaised })
    const templates = client.resource<PodTemplate>({ group: '', version: 'v1', resource: 'podtemplates' })
    const templateOf = (arg: string) => ({ spec: { containers: [{ name: 'c', image: 'c', args: [arg] }] } })
    const template = templateOf('x'.repeat(1.75 * mib))
    await templates.create({ metadata: { name: 'small', namespace: 'default' }, template: templateOf('x') })
    const writes = await Promise.allSettled([
      templates.create({ metadata: { name: 'large', namespace: 'default' }, template }),
      templates.patch('default', 'small', { type: 'merge', body: { template } }),
    ])
    expect(writes.map((write) => (write.status === 'rejected' ? write.reason.code : undefined))).toEqual([code, code])
  })

  it("reports etcd's own rejection as Kubernetes does", async () => {
    const faulty = new FaultyStore(openMemoryStore({ clock: realClock() }))
    const maps = (await start({ store: faulty.store, storeLimitsSize: true })).resource<ConfigMap>(resources.configMaps)
    faulty.onCommit = () => Promise.reject(new QuorateError('RequestTooLarge', 'the store rejected the object'))
    await expect(maps.create({ metadata: { name: 'a', namespace: 'default' } })).rejects.toMatchObject({
      code: 500,
      status: { message: fromEtcd },
    })
  })

  it('can finalize and delete a larger object that is already stored', async () => {
    const store = openMemoryStore({ clock: realClock() })
    const resource = { group: '', version: 'v1', resource: 'podtemplates' }
    await (await start({ store, storeLimitsSize: true })).resource<PodTemplate>(resource).create({
      metadata: { name: 'a', namespace: 'default', finalizers: ['example.com/a', 'example.com/b'] },
      template: { spec: { containers: [{ name: 'c', image: 'c', args: ['x'.repeat(1.75 * mib)] }] } },
    })
    const templates = (await start({ store })).resource<PodTemplate>(resource)
    await templates.delete('default', 'a')
    for (const finalizers of [['example.com/a'], []])
      await templates.patch('default', 'a', { type: 'merge', body: { metadata: { finalizers } } })
    await expect(templates.get('default', 'a')).rejects.toMatchObject({ code: 404 })
  })
})
