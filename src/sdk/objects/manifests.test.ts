import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { directoryWith } from '../../copy/read/testdata/files.js'
import { collectWarnings, configMap, deployment, siteDefinition, testCluster } from '../testdata/objects.js'
import { readManifests } from './manifests.js'

const hasKubectl = spawnSync('kubectl', ['version', '--client']).status === 0
const namesOf = (objects) => objects.map(({ metadata }) => metadata.name)

function hideBinaries() {
  vi.stubEnv('PATH', directoryWith({}))
  onTestFinished(() => void vi.unstubAllEnvs())
}

describe('files that kubectl accepts', () => {
  it('applies the export of another cluster, also twice', async () => {
    const [source, target] = await Promise.all([testCluster({ seed: 1 }), testCluster({ seed: 2 })])
    await source.apply(deployment('web'))
    const exported = await source.waitFor('deploy/web', { status: { readyReplicas: 2 } })
    const [first] = await target.apply(exported)
    const [second] = await target.apply(exported)
    expect(first.metadata.uid).not.toBe(exported.metadata.uid)
    expect(second.metadata.uid).toBe(first.metadata.uid)
  })

  it("keeps the resourceVersion of this cluster's object as a precondition", async () => {
    const cluster = await testCluster()
    const [stale] = await cluster.apply(configMap('a'))
    await cluster.apply(configMap('a', 'newer'))
    await expect(cluster.apply(stale)).rejects.toMatchObject({ reason: 'Conflict' })
  })

  it('treats an empty namespace and null fields as not set', async () => {
    const cluster = await testCluster()
    const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  namespace: ""\n  creationTimestamp: null\n  labels:\ndata:\n'
    expect(await cluster.apply(manifest, { namespace: 'kube-public' })).toMatchObject([{ metadata: { namespace: 'kube-public' } }])
  })

  it('creates and updates an object that repeats an environment variable', async () => {
    const cluster = await testCluster()
    const withImage = (image) => {
      const object = deployment('web')
      const env = ['1', '2'].map((value) => ({ name: 'A', value }))
      return {
        ...object,
        spec: { ...object.spec, template: { ...object.spec.template, spec: { containers: [{ name: 'web', image, env }] } } },
      }
    }
    await cluster.apply(withImage('old'))
    const [updated] = await cluster.apply(withImage('new'))
    expect(updated.spec.template.spec.containers).toMatchObject([{ image: 'new', env: [{ value: '1' }, { value: '2' }] }])
  })

  it('gives the items of a typed list their kind, and accepts a list without items', () => {
    const list = { apiVersion: 'v1', kind: 'ConfigMapList', items: [{ metadata: { name: 'a' } }] }
    expect(readManifests([list, { apiVersion: 'v1', kind: 'List', items: null }])).toEqual([
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } },
    ])
  })

  it('reads a series of JSON objects, and rejects one that is cut off', () => {
    const [a, b] = [configMap('a', '}{ \\" \\'), configMap('b')].map((object) => JSON.stringify(object, null, 1))
    expect(readManifests(`${a}\r\n${b}${a}\n`)).toEqual([a, b, a].map((text) => JSON.parse(text)))
    expect(namesOf(readManifests(`${a}\n---\n${b}`))).toEqual(['a', 'b'])
    expect(() => readManifests(`${a}\n${b.slice(0, -1)}`)).toThrow('the YAML string: line')
  })

  it('uses the last of two equal keys, with a warning', () => {
    const warnings = collectWarnings()
    expect(namesOf(readManifests('apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  name: b\n'))).toEqual(['b'])
    expect(warnings).toEqual([expect.stringContaining('line 5')])
  })
})

describe('Kustomize directories', () => {
  const overlay = {
    'base/kustomization.yaml': 'resources: [a.yaml]',
    'base/a.yaml': configMap('a'),
    'overlay/kustomization.yaml': 'resources: [../base]\nnamePrefix: dev-\npatches: [{path: patch.yaml}]',
    'overlay/patch.yaml': configMap('a', 'patched'),
  }

  it("reads Kubebuilder's config/crd without a binary", () => {
    hideBinaries()
    const directory = directoryWith({
      'kustomization.yaml':
        'resources:\n- bases/sites.yaml\n\npatches:\n# - path: patches/webhook.yaml\nconfigurations:\n- kustomizeconfig.yaml\n',
      'kustomizeconfig.yaml': 'nameReference: []',
      'bases/sites.yaml': siteDefinition,
      'patches/webhook.yaml': 'not: an object',
    })
    expect(readManifests(directory)).toEqual([siteDefinition])
    expect(readManifests(join(directory, 'kustomization.yaml'))).toEqual([siteDefinition])
  })

  it.skipIf(!hasKubectl)('lets Kustomize build an overlay, and reports its errors', () => {
    expect(readManifests(join(directoryWith(overlay), 'overlay'))).toEqual([configMap('dev-a', 'patched')])
    expect(() => readManifests(directoryWith({ 'kustomization.yaml': 'resources: [missing.yaml]' }))).toThrow(
      /cannot build.*missing\.yaml/s,
    )
  })

  it('rejects an overlay if no binary can build it', () => {
    hideBinaries()
    expect(() => readManifests(join(directoryWith(overlay), 'overlay'))).toThrow('uses namePrefix, so it needs Kustomize. Install')
  })

  it.each([
    'resources: [a.yaml]\nimages: [{name: controller, newTag: v2}]',
    'resources: [a.yaml, https://example.com/remote.yaml]',
    'resources: [a.yaml, overlay]',
  ])('rejects a directory if no binary can build %j', (kustomization) => {
    hideBinaries()
    const directory = directoryWith({ ...overlay, 'kustomization.yaml': kustomization, 'a.yaml': configMap('own') })
    expect(() => readManifests(directory)).toThrow('needs Kustomize')
    expect(() => readManifests(join(directory, 'kustomization.yaml'))).toThrow('needs Kustomize')
  })

  const annotated = (name: string, value: string) => ({
    ...configMap(name),
    metadata: { name, annotations: { 'config.kubernetes.io/local-config': value } },
  })
  const ofKind = (apiVersion: string, kind: string) => ({ apiVersion, kind, metadata: { name: kind.toLowerCase() } })
  const files = {
    'outside.yaml': configMap('outside'),
    'base/kustomization.yaml': 'resources: [b.yaml]',
    'base/b.yaml': configMap('b'),
    'app/a.yaml': configMap('a'),
    'app/same.yaml': { ...configMap('a'), metadata: { name: 'a', namespace: 'default' } },
    'app/nameless.yaml': { ...configMap('a'), metadata: { generateName: 'a-' } },
    'app/repeated.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  name: b\n',
    'app/local.yaml': annotated('local', 'true'),
    'app/shared.yaml': annotated('shared', 'false'),
    'app/plain/c.yaml': configMap('c'),
    'app/pod.yaml': ofKind('v1', 'Pod'),
    'app/limits.yaml': ofKind('v1', 'LimitRange'),
    'app/webhook.yaml': ofKind('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration'),
  }
  const listing = (resources: string, more = {}) =>
    join(directoryWith({ ...files, ...more, 'app/kustomization.yaml': `resources: [${resources}]` }), 'app')
  const accepted: [string, string[]][] = [
    ['a.yaml', ['a']],
    ['../base, plain/c.yaml', ['b', 'c']],
    ['local.yaml, shared.yaml', ['shared']],
    ['webhook.yaml, pod.yaml, limits.yaml, a.yaml', ['a', 'limitrange', 'pod', 'mutatingwebhookconfiguration']],
  ]
  const rejected: [string, string, object?][] = [
    ['../outside.yaml', 'outside its directory'],
    ['plain', 'has no kustomization.yaml'],
    ['a.yaml, same.yaml', 'ConfigMap default/a twice'],
    ['nameless.yaml', 'without a name'],
    ['repeated.yaml', 'Kustomize rejects a repeated key'],
    ['a.yaml', 'several kustomization files', { 'app/kustomization.yml': 'resources: [pod.yaml]' }],
  ]

  it.each(accepted)('reads only the resources %s, in the order of Kustomize', (resources, names) => {
    expect(namesOf(readManifests(listing(resources)))).toEqual(names)
  })

  it.each(rejected)('rejects the resources %s: %s', (resources, message, more) => {
    expect(() => readManifests(listing(resources, more))).toThrow(message)
  })

  it.skipIf(!hasKubectl)('expects the same results as kubectl gives', { timeout: 60_000 }, () => {
    const build = (directory: string) => spawnSync('kubectl', ['kustomize', directory], { encoding: 'utf8' })
    for (const [resources, names] of accepted) expect(namesOf(readManifests(build(listing(resources)).stdout))).toEqual(names)
    for (const [resources, , more] of rejected) expect(build(listing(resources, more)).status, resources).toBe(1)
  })

  it('rejects a cycle', () => {
    const directory = directoryWith({ 'a/kustomization.yaml': 'resources: [../b]', 'b/Kustomization': 'resources: [../a]' })
    expect(() => readManifests(join(directory, 'a'))).toThrow('includes itself')
  })
})
