/** Admission, defaulting and validation of pods, in a whole cluster on a virtual clock that never advances. */
import { afterEach, describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import type { Deployment } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { findNewReplicaSet } from '../../controllers/deployment/replica-sets.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import { startCluster } from '../../sdk/cluster.js'
import type { ApiServerOptions } from '../server.js'

const admission = { group: 'admissionregistration.k8s.io', version: 'v1' }
const podIn = (namespace: string, container = {}): Pod => ({
  metadata: { name: 'p', namespace },
  spec: { containers: [{ name: 'c', image: 'i:1', ...container }] },
})

let api: TestApiServer | undefined
afterEach(async () => {
  await api?.stop()
  api = undefined
})

async function start(options: Partial<ApiServerOptions> = {}) {
  const clock = new VirtualClock()
  const store = openMemoryStore({ clock })
  const { client, server } = (api = await testApiServer(clock, { store, ...options }))
  const create = async (resource: typeof resources.pods, object: object) => {
    await client.resource(resource).create(object as KubeObject)
    await server.resources.find(resource)?.stored.cacher.fresh()
  }
  /** Replaces text in a stored object, to make one that an earlier release accepted. */
  const rewrite = async (key: string, from: string, to: string) => {
    const entry = await store.get(key)
    const text = Buffer.from(entry?.value ?? []).toString()
    await store.commit({ key, expect: entry?.revision ?? 0, value: Buffer.from(text.replaceAll(from, to)) })
  }
  await create(resources.serviceAccounts, { metadata: { name: 'default', namespace: 'default' } })
  return { client, pods: client.resource<Pod>(resources.pods), create, rewrite }
}

describe('the default ServiceAccount', { timeout: 30_000 }, () => {
  it('is awaited by a pod that is created right after its namespace', async () => {
    const cluster = await startCluster({ clock: new VirtualClock(), nodes: 0 })
    try {
      for (let i = 0; i < 12; i++) {
        await cluster.client.resource(resources.namespaces).create({ metadata: { name: `fresh-${i}` } })
        const pod = await cluster.client.resource<Pod>(resources.pods).create(podIn(`fresh-${i}`))
        expect(pod.spec?.serviceAccountName).toBe('default')
      }
    } finally {
      await cluster.stop()
    }
  })

  it('ends the wait when it is created', async () => {
    const { pods, create } = await start()
    await create(resources.namespaces, { metadata: { name: 'late' } })
    const outcome = pods.create(podIn('late')).then(({ spec }) => spec?.serviceAccountName, String)
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate)
    await create(resources.serviceAccounts, { metadata: { name: 'default', namespace: 'late' } })
    expect(await outcome).toBe('default')
  })

  it('is reported as missing if no controller creates it', async () => {
    const { pods, create } = await start()
    await create(resources.namespaces, { metadata: { name: 'never' } })
    await expect(pods.create(podIn('never'))).rejects.toThrow('serviceaccount "default" not found')
  })
})

describe('a container that a mutating policy adds', () => {
  async function startWithSidecar(options: Partial<ApiServerOptions> = {}) {
    const started = await start(options)
    const expression = '[JSONPatch{op: "add", path: "/spec/containers/-", value: Object.spec.containers{name: "sidecar", image: "s:1"}}]'
    const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }]
    const spec = {
      matchConstraints: { resourceRules },
      reinvocationPolicy: 'Never',
      mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
    }
    await started.create({ ...admission, resource: 'mutatingadmissionpolicies' }, { metadata: { name: 's' }, spec })
    await started.create(
      { ...admission, resource: 'mutatingadmissionpolicybindings' },
      { metadata: { name: 's' }, spec: { policyName: 's' } },
    )
    return started
  }

  it('gets the token mount and the defaults of a LimitRange, and is added once', async () => {
    const { pods, create } = await startWithSidecar()
    const limits = [{ type: 'Container', default: { cpu: '1' } }]
    await create(resources.limitRanges, { metadata: { name: 'l', namespace: 'default' }, spec: { limits } })
    const { spec } = await pods.create(podIn('default'))
    expect(spec?.volumes).toHaveLength(1)
    const expected = { volumeMounts: [{ name: spec?.volumes?.[0]?.name }], resources: { limits: { cpu: '1' } } }
    expect(spec?.containers).toMatchObject([
      { name: 'c', ...expected },
      { name: 'sidecar', ...expected },
    ])
    expect(spec?.tolerations).toHaveLength(2)
  })

  it('is covered by AlwaysPullImages, like an image volume', async () => {
    const { pods } = await startWithSidecar({ admission: { enable: ['AlwaysPullImages'] } })
    const pod = podIn('default')
    Object.assign(pod.spec ?? {}, { volumes: [{ name: 'v', image: { reference: 'v:1' } }] })
    const { spec } = await pods.create(pod)
    expect(spec?.containers.map(({ imagePullPolicy }) => imagePullPolicy)).toEqual(['Always', 'Always'])
    expect(spec?.volumes?.[0]?.image?.pullPolicy).toBe('Always')
  })
})

describe('the service of a gRPC probe', () => {
  const probe = { livenessProbe: { grpc: { port: 1 } } }
  const label = { metadata: { labels: { a: 'b' } } }

  it('defaults to ""', async () => {
    const { pods } = await start()
    expect((await pods.create(podIn('default', probe))).spec?.containers[0]?.livenessProbe?.grpc).toEqual({ port: 1, service: '' })
  })

  it('may be null in a stored pod, which stays updatable', async () => {
    const { pods, rewrite } = await start()
    await pods.create(podIn('default', probe))
    await rewrite('/registry/pods/default/p', '"service":""', '"service":null')
    const stored = await pods.get('default', 'p')
    expect(stored.spec?.containers[0]?.livenessProbe?.grpc?.service).toBeNull()
    expect((await pods.update({ ...stored, metadata: { ...stored.metadata, ...label.metadata } })).spec).toEqual(stored.spec)
  })

  it('may be null in a stored Deployment without starting a rollout', async () => {
    const { client, rewrite } = await start()
    const deployments = client.resource<Deployment>(resources.deployments)
    const template = { ...label, spec: podIn('default', probe).spec }
    await deployments.create({ metadata: { name: 'd', namespace: 'default' }, spec: { selector: { matchLabels: { a: 'b' } }, template } })
    const { spec } = await deployments.get('default', 'd')
    await rewrite('/registry/deployments/default/d', '"service":""', '"service":null')
    const updated = await deployments.update(await deployments.get('default', 'd'))
    expect(updated.metadata.generation).toBe(1)
    const replicaSet = { metadata: { name: 'r' }, spec }
    expect(findNewReplicaSet(updated, [replicaSet])).toBe(replicaSet)
  })
})

describe('the apiVersion of an owner reference', () => {
  const owned = (apiVersion: string): Pod => ({
    ...podIn('default'),
    metadata: { name: 'p', namespace: 'default', ownerReferences: [{ apiVersion, kind: 'Widget', name: 'w', uid: '1' }] },
  })

  it.each(['a/b/c', 'apps/', '/'])('must not be %s', async (apiVersion) => {
    const { pods } = await start()
    const message = `metadata.ownerReferences[0].apiVersion: Invalid value: "${apiVersion}": must be <group>/<version> or <version>`
    await expect(pods.create(owned(apiVersion))).rejects.toThrow(message)
  })

  it('may stay malformed in a stored object', async () => {
    const { pods, rewrite } = await start()
    await pods.create(owned('a/v1'))
    await rewrite('/registry/pods/default/p', '"a/v1"', '"a/b/c"')
    const stored = await pods.get('default', 'p')
    const updated = await pods.update({ ...stored, metadata: { ...stored.metadata, labels: { a: 'b' } } })
    expect(updated.metadata).toMatchObject({ labels: { a: 'b' }, ownerReferences: [{ apiVersion: 'a/b/c' }] })
    await expect(pods.update({ ...updated, metadata: { ...updated.metadata, ...owned('x/y/z').metadata } })).rejects.toThrow('x/y/z')
  })
})
