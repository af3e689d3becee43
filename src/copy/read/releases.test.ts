import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { readChanges, readFileCopy } from './files.js'
import { componentFilesOf } from './kustomization.js'
import { isKedaAutoscaler, scaledObjectOf, withoutScaledObject } from './scaled-objects.js'
import { directoryWith } from './testdata/files.js'

const template = { spec: { containers: [{ name: 'app', image: 'app' }] } }
const deployment = (metadata) => ({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'app', ...metadata }, spec: { template } })
const ofRelease = (name, namespace) => deployment({ namespace, labels: { 'app.kubernetes.io/instance': name } })
const custom = (apiVersion, kind) => (spec) => ({ apiVersion, kind, metadata: { name: 'web', namespace: 'shop' }, spec })
const helmRelease = custom('helm.toolkit.fluxcd.io/v2', 'HelmRelease')
const kustomization = custom('kustomize.toolkit.fluxcd.io/v1', 'Kustomization')
const application = custom('argoproj.io/v1alpha1', 'Application')
const byFlux = (tool, name) =>
  deployment({ labels: { [`${tool}.toolkit.fluxcd.io/name`]: name, [`${tool}.toolkit.fluxcd.io/namespace`]: 'shop' } })
const destination = { namespace: 'prod' }

async function omissionsOf(release, rendered) {
  const { gaps } = await readFileCopy([directoryWith({ 'release.json': release, 'apps/prod/app.json': rendered })])
  return gaps.filter(({ omitted }) => omitted?.some(({ limit }) => !limit)).map(({ message }) => message)
}

describe('a release', () => {
  it.each([
    [helmRelease({}), byFlux('helm', 'web')],
    [helmRelease({}), ofRelease('web', 'shop')],
    [helmRelease({}), ofRelease('web')],
    [helmRelease({ targetNamespace: 'prod' }), ofRelease('prod-web', 'prod')],
    [helmRelease({ releaseName: 'site' }), deployment({ labels: { release: 'site' } })],
    [custom('helm.cattle.io/v1', 'HelmChart')({ targetNamespace: 'prod' }), ofRelease('web', 'prod')],
    [{ ...helmRelease({}), metadata: { name: 'web' } }, ofRelease('web', 'default')],
    [helmRelease({}), deployment({ annotations: { 'meta.helm.sh/release-name': 'web' } })],
    [
      helmRelease({}),
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', labels: { release: 'web', 'helm.sh/chart': 'web-1' } } },
    ],
    [application({}), deployment({ labels: { 'argocd.argoproj.io/instance': 'web' } })],
    [kustomization({ path: './' }), byFlux('kustomize', 'web')],
    [kustomization({ path: './apps/prod' }), deployment()],
    [application({ destination, source: { chart: 'web' } }), ofRelease('web', 'prod')],
    [application({ destination, source: { chart: 'web', helm: { releaseName: 'site' } } }), ofRelease('site', 'prod')],
    [
      application({ source: { path: 'elsewhere' } }),
      deployment({ annotations: { 'argocd.argoproj.io/tracking-id': 'web:apps/Deployment:a/b' } }),
    ],
    [application({ sources: [{ ref: 'values' }, { path: 'apps/prod/' }] }), deployment()],
  ])('is no omission if its objects are in the input: %#', async (release, rendered) => {
    expect(await omissionsOf(release, rendered)).toEqual([])
  })

  it.each([
    [helmRelease({}), byFlux('helm', 'other')],
    [helmRelease({}), ofRelease('web', 'other')],
    [helmRelease({ releaseName: 'site' }), ofRelease('web', 'shop')],
    [helmRelease({}), { apiVersion: 'v1', kind: 'ConfigMap', metadata: ofRelease('web', 'shop').metadata }],
    [kustomization({ path: './apps/pro' }), deployment()],
    [kustomization({ path: '.' }), deployment()],
    [application({ sources: [{ chart: 'web' }, { path: 'apps/prod' }] }), deployment()],
    [application({}), deployment()],
    [custom('argoproj.io/v1alpha1', 'ApplicationSet')({}), ofRelease('web')],
  ])('is an omission with advice otherwise: %#', async (release, rendered) => {
    expect(await omissionsOf(release, rendered)).toEqual([expect.stringMatching(/lacks the objects of these releases.*helm template/)])
  })

  it('can be applied only together with its objects', async () => {
    const release = { 'release.json': helmRelease({}) }
    await expect(readChanges([directoryWith(release)])).rejects.toThrow('lacks the objects of these releases')
    expect(await readChanges([directoryWith({ ...release, 'app.json': ofRelease('web') })])).toMatchObject([{ kind: 'Deployment' }])
  })
})

it.each([
  ['envoy', [expect.stringContaining('The pods of these objects are missing')]],
  ['traefik', []],
])('names the missing proxy of a Gateway of the class %s, if it has one', async (gatewayClassName, omissions) => {
  expect(await omissionsOf(custom('gateway.networking.k8s.io/v1', 'Gateway')({ gatewayClassName }), deployment())).toEqual(omissions)
})

describe("KEDA's ScaledObject", () => {
  const scaledObject = custom('keda.sh/v1alpha1', 'ScaledObject')
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'app' }

  it.each([
    [{}, { minReplicas: 1, maxReplicas: 100 }],
    [
      { minReplicaCount: 0, maxReplicaCount: 5 },
      { minReplicas: 1, maxReplicas: 5 },
    ],
    [{ minReplicaCount: 3 }, { minReplicas: 3, maxReplicas: 100 }],
  ])('with %j becomes an autoscaler', async (limits, expected) => {
    const { manifests } = await readFileCopy([directoryWith({ 'a.json': scaledObject({ scaleTargetRef: { name: 'app' }, ...limits }) })])
    expect(manifests).toMatchObject([{ metadata: { namespace: 'shop', name: 'keda-hpa-web' }, spec: { scaleTargetRef, ...expected } }])
  })

  it.each([
    ['1', { minReplicas: 1, maxReplicas: 1 }],
    ['0', { minReplicas: 3, maxReplicas: 100 }],
  ])('that is paused at %s replicas has the limits %j', (count, limits) => {
    const paused = scaledObject({ scaleTargetRef, minReplicaCount: 3 })
    paused.metadata.annotations = { 'autoscaling.keda.sh/paused-replicas': count }
    expect(withoutScaledObject(paused).spec).toMatchObject(limits)
  })

  it('leads back to its ScaledObject, unless the autoscaler has another name', () => {
    const own = withoutScaledObject(scaledObject({ scaleTargetRef, advanced: {} }))
    const named = withoutScaledObject(scaledObject({ scaleTargetRef, advanced: { horizontalPodAutoscalerConfig: { name: 'other' } } }))
    const plain = { metadata: { name: 'keda-hpa-web' } }
    expect([own, named, plain].map(isKedaAutoscaler)).toEqual([true, true, false])
    expect([own, named, plain].map(scaledObjectOf)).toEqual([{ ...scaledObject(), spec: undefined }, undefined, undefined])
  })

  it.each([custom('keda.sh/v1alpha1', 'ScaledJob'), custom('example.com/v1', 'ScaledObject')])(
    'is not mistaken for another kind',
    (kindOf) => {
      const other = kindOf({ scaleTargetRef })
      expect(withoutScaledObject(other)).toBe(other)
    },
  )

  it('changes only the fields of a patch', async () => {
    const [{ spec }] = await readChanges([directoryWith({ 'a.json': scaledObject({ minReplicaCount: 2 }) })])
    expect(spec).toEqual({ minReplicas: 2 })
    expect(withoutScaledObject(scaledObject({ maxReplicaCount: 5 })).spec).toStrictEqual({ maxReplicas: 5 })
  })
})

describe('a kustomize Component', () => {
  const component = (fields) => ({ apiVersion: 'kustomize.config.k8s.io/v1alpha1', kind: 'Component', ...fields })

  it('applies its resources and patches, and no other file', async () => {
    const directory = directoryWith({
      'kustomization.yaml': component({ metadata: { name: 'fixes' }, resources: ['new.json'], patches: [{ path: 'patch.json' }] }),
      ...Object.fromEntries(['new', 'patch', 'other'].map((name) => [`${name}.json`, deployment({ name })])),
    })
    for (const path of [directory, join(directory, 'kustomization.yaml')])
      expect((await readChanges([path])).map(({ metadata }) => metadata.name)).toEqual(['new', 'patch'])
  })

  it('can be empty', async () => {
    expect(await readChanges([directoryWith({ 'kustomization.yaml': component({ resources: [], patches: [] }) })])).toEqual([])
  })

  it.each([{ namespace: 'shop' }, { patches: [{ path: 'patch.json', target: { kind: 'Deployment' } }] }])(
    'is left to Kustomize with %j',
    (fields) => expect(componentFilesOf(directoryWith({ 'kustomization.yaml': component(fields) }))).toBeUndefined(),
  )
})
