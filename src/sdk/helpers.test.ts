import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { builtinResources } from '../api/registry.js'
import {
  type Cluster,
  type ClusterOptions,
  type ConfigMap,
  resources,
  StatusError,
  startCluster,
  VirtualClock,
  withCluster,
} from './index.js'
import { configMap, deployment, siteDefinition, testCluster } from './testdata/objects.js'

const site = 'apiVersion: example.test/v1\nkind: Site\nmetadata: {name: blog, namespace: shop}\n'

describe('apply', () => {
  it('applies a namespace and a CRD before the objects that need them, and leaves a virtual clock alone', async () => {
    const clock = new VirtualClock()
    const cluster = await testCluster({ clock, controlPlanes: 2 })
    const applied = await cluster.apply([site, siteDefinition, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }])
    expect(applied.map(({ kind }) => kind)).toEqual(['Site', 'CustomResourceDefinition', 'Namespace'])
    await cluster.kill('cp-1')
    expect(await cluster.waitFor('sites.example.test/blog', {}, { namespace: 'shop' })).toMatchObject({
      metadata: { uid: applied[0]?.metadata.uid },
    })
    expect(clock.monotonic()).toBe(0)
  })

  it('reads a directory, with files as Windows saves them', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'quorate-apply-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    writeFileSync(
      join(directory, 'a.YAML'),
      Buffer.from('\ufeff---\r\napiVersion: v1\r\nkind: ConfigMap\r\nmetadata: {name: a}\r\n---\r\n', 'utf16le'),
    )
    writeFileSync(join(directory, 'b.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [configMap('b')] }))
    mkdirSync(join(directory, 'directory.yaml'))
    const cluster = await testCluster()
    expect(
      (await cluster.apply(directory, { namespace: 'kube-public' })).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
    ).toEqual(['kube-public/a', 'kube-public/b'])
  })

  it('reports the cause of each invalid manifest', async () => {
    const cluster = await testCluster()
    await expect(cluster.apply(site)).rejects.toThrow('no kind Site in example.test/v1. Check the spelling, or apply its CRD first.')
    await expect(cluster.apply('# nothing\n')).rejects.toThrow('the YAML string contains no object')
    await expect(cluster.apply('missing.yaml')).rejects.toThrow('missing.yaml')
    await expect(cluster.apply({ metadata: { name: 'a' } })).rejects.toThrow('needs an apiVersion and a kind')
    const typo = cluster.apply({ ...configMap('a'), date: {} })
    await expect(typo).rejects.toThrow(/cannot apply ConfigMap a: .*date/)
    await expect(typo).rejects.toBeInstanceOf(StatusError)
    await expect(cluster.client.resource(resources.configMaps).create(configMap('a'))).rejects.toThrow('set metadata.namespace')
  })
})

describe('waiting', () => {
  it.each([undefined, new VirtualClock()])('waits for a subset, a predicate and a deletion on any clock', async (clock) => {
    const cluster = await testCluster({ clock })
    await cluster.apply(deployment('web'))
    await cluster.waitFor('deploy/web', {
      status: { readyReplicas: 2, unavailableReplicas: undefined, conditions: [{ type: 'Available', status: 'True' }] },
    })
    const [pod] = (await cluster.client.resource(resources.pods).list()).items
    await cluster.waitFor({ kind: 'Pod', metadata: pod?.metadata }, async ({ spec }) => spec)
    await cluster.delete('deployment/web')
    await cluster.waitForDeletion(`pod/${pod?.metadata.name}`)
  })

  it('keeps a virtual clock from running backward if the test advances it during a wait', async () => {
    const clock = new VirtualClock()
    await Promise.all([clock.advance(60_000), clock.advance(10)])
    expect(clock.monotonic()).toBe(60_000)
  })

  it('reports the last difference', async () => {
    const { apply, waitFor, waitForDeletion, delete: remove } = await testCluster({ timeout: 30 })
    await expect(waitFor('cm/a')).rejects.toThrow('waiting for ConfigMap default/a to match: it does not exist')
    await apply({ ...configMap('a'), metadata: { name: 'a', finalizers: ['example.test/keep'] } })
    await expect(waitFor('cm/a', { data: { key: 'other' } })).rejects.toThrow('data.key is "value", but should be "other"')
    await expect(waitFor('cm/a', { metadata: { finalizers: [] } })).rejects.toThrow('but should be empty')
    await expect(waitFor<ConfigMap>('cm/a', ({ data }) => expect(data?.key).toBe('x'))).rejects.toThrow(
      "the predicate threw: expected 'value' to be 'x'",
    )
    await remove('cm/a')
    await expect(waitForDeletion('cm/a')).rejects.toThrow('it still has the finalizers example.test/keep')
  })

  it('settles when the pods run, and names the client that keeps a cluster busy', async () => {
    const clock = new VirtualClock()
    const cluster = await testCluster({ clock })
    await cluster.apply(deployment('web'))
    await cluster.settle()
    expect((await cluster.client.resource(resources.deployments).get('default', 'web')).status?.readyReplicas).toBe(2)
    const write = (): void => {
      void cluster.client.resource(resources.configMaps).create({ metadata: { namespace: 'default', generateName: 'loop-' } })
      clock.timer(50, write)
    }
    write()
    await expect(cluster.settle({ timeout: 100 })).rejects.toThrow(/did not settle.*admin: create configmaps default\/loop-/s)
  })
})

it.each<[unknown, string]>([
  [{ nodes: -1 }, 'the option nodes must be a whole number'],
  [{ scheduler: 'no' }, 'the option scheduler must be a boolean'],
  [{ controlPlanes: 0 }, 'controlPlanes must be from 1 to 7'],
  [{ timeout: 'soon' }, 'the option timeout must be a number of milliseconds or a duration'],
  [{ nodes: [{ name: 'Bad_Name' }] }, 'nodes[0].name is invalid: "Bad_Name"'],
  [{ nodes: [{ name: 'a' }, { name: 'a' }] }, 'another node has the same name'],
  [{ nodes: [{ name: 'a', labels: { 'a b': 'c' } }] }, 'node a is invalid'],
  [{ node: 2 }, 'there is no option named node. Did you mean nodes?'],
  [{ nodes: [{ name: 'a', zone: 'b' }] }, 'there is no option named nodes[0].zone. Use one of name, ip,'],
  [{ nodes: [{ name: 'a', taints: [{ efect: 'b' }] }] }, 'nodes[0].taints[0].efect. Did you mean effect?'],
  [{ controllers: ['*', '-deployment-controler'] }, 'is not a controller. Did you mean deployment-controller?'],
])('rejects the options %j', async (options, message) => {
  await expect(startCluster(options as ClusterOptions)).rejects.toThrow(message)
})

it('waits for a kind that is registered later, and names one that never is', async () => {
  const cluster = await testCluster()
  const waiting = [cluster.waitFor('site/blog'), cluster.waitForDeletion('site/absent')]
  const unknown = /timed out after 50 ms.*has no kind sight/
  await expect(cluster.waitFor('sight/blog', {}, { timeout: 50 })).rejects.toThrow(unknown)
  await expect(cluster.waitForDeletion('sight/blog', { timeout: 50 })).rejects.toThrow(unknown)
  await cluster.apply([siteDefinition, { apiVersion: 'example.test/v1', kind: 'Site', metadata: { name: 'blog' } }])
  expect(await Promise.all(waiting)).toMatchObject([{ kind: 'Site' }, undefined])
})

it('gives a client the permissions of a ServiceAccount, and serves the logs of a pod', async () => {
  const cluster = await testCluster()
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers: [{ name: 'c', image: 'x' }] } }
  const role = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'RoleBinding', metadata: { name: 'view' } }
  await cluster.apply([
    pod,
    {
      ...role,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
      subjects: [{ kind: 'ServiceAccount', name: 'default' }],
    },
  ])
  await cluster.waitFor('pod/a', { status: { phase: 'Running' } })
  const config = new KubeConfig()
  config.loadFromString(await cluster.kubeconfigFor('default/default', { allowDenials: true }))
  const api = config.makeApiClient(CoreV1Api)
  expect(await api.readNamespacedPodLog({ namespace: 'default', name: 'a' })).toContain('simulated')
  await expect(api.listNamespacedSecret({ namespace: 'default' })).rejects.toMatchObject({ code: 403 })
  expect(await cluster.report()).toMatch(/system:serviceaccount:default:default.*: list secrets default failed with 403/)
  await expect(cluster.kubeconfigFor('default/nobody')).rejects.toThrow('"nobody" not found')
})

it('runs a function as a mutating and a validating webhook', async () => {
  const cluster = await testCluster()
  const remove = await cluster.webhook({
    resource: resources.configMaps,
    mutate: (object, { user }) => void (object.data = { ...object.data, by: user.name }),
    validate({ data }, { oldObject }) {
      if (oldObject && data?.key !== oldObject.data?.key) throw new Error('the key is immutable')
    },
  })
  expect(await cluster.apply(configMap('a'))).toMatchObject([{ data: { key: 'value', by: 'quorate:test-helper' } }])
  await expect(cluster.apply(configMap('a', 'other'))).rejects.toThrow('denied the request: the key is immutable')
  await remove()
  await cluster.apply(configMap('a', 'other'))
})

it('prints the history and the findings of a test that fails, and cleans up after it', async () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined)
  onTestFinished(() => printed.mockRestore())
  const tearDown = vi.fn()
  const test = withCluster({ clock: 'virtual', nodes: 0, setup: () => tearDown }, async (cluster: Cluster) => {
    await cluster.apply(deployment('web'))
    await cluster.advance('5m')
    throw new Error('the assertion')
  })
  await expect(test()).rejects.toThrow('the assertion')
  expect(printed.mock.calls).toEqual([
    [expect.stringMatching(/the test: patch deployments default\/web\n.*The doctor's findings:\n.*node/s)],
  ])
  expect(tearDown).toHaveBeenCalledOnce()
})

it('exports a type for every built-in kind', () => {
  const exported = new Set(readFileSync(new URL('kinds.ts', import.meta.url), 'utf8').match(/\w+/g))
  expect(builtinResources().filter(({ kind }) => !exported.has(kind))).toEqual([])
})
