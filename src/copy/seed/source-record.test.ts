import { expect, it } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { notFound } from '../../api/status.js'
import { resources } from '../../client/resources.js'
import { readCopySource } from '../../kubelet/fleet/copy-source.js'
import { withSourceRecord } from './source-record.js'

const podWith = (secret: string, namespace?: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace, name: secret },
  spec: {
    containers: [{ name: 'main', envFrom: [{ secretRef: { name: secret } }] }],
    securityContext: { sysctls: [{ name: `net.core.${secret}` }] },
  },
})
const configMap = (namespace: string, name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name } })
const recorded = (objects: UnknownObject[], manifests: UnknownObject[] = []) => withSourceRecord({ objects, manifests }, 0)

async function sourceIn({ objects }: { objects: readonly UnknownObject[] }) {
  const get = async (namespace: string, name: string) => {
    const found = objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.namespace === namespace && metadata.name === name)
    if (!found) throw notFound(resources.configMaps, name)
    return found
  }
  const source = await readCopySource({ resource: () => ({ get }) }, {}, new AbortController().signal)
  const uses = (name: string, namespace = 'default', keys: string[] = []) =>
    source.uses({ kind: 'secret', name, keys }, { metadata: { namespace } })
  return { uses, sysctls: source.sysctls }
}

it('excuses the references of objects and manifests, and no others', async () => {
  const { uses, sysctls } = await sourceIn(recorded([podWith('a', 'shop')], [podWith('b')]))
  expect([uses('a', 'shop'), uses('b'), uses('a'), uses('c'), uses('b', 'default', ['key'])]).toEqual([true, true, false, false, false])
  expect(sysctls).toEqual(['net.core.a', 'net.core.b'])
})

it('excuses nothing in a copy without workloads', async () => {
  const { uses, sysctls } = await sourceIn(recorded([]))
  expect([uses('a'), sysctls]).toEqual([false, []])
})

it('splits a record that is too large for one ConfigMap', async () => {
  const names = Array.from({ length: 4_500 }, (_, index) => String(index).padStart(240, 'a'))
  const seed = recorded(names.map((name) => podWith(name)))
  expect(Math.max(...seed.objects.map((object) => JSON.stringify(object).length))).toBeLessThan(2 ** 20)
  const { uses, sysctls } = await sourceIn(seed)
  expect([names.every((name) => uses(name)), uses('other'), sysctls.length]).toEqual([true, false, names.length])
})

it('replaces the record of a source that is itself a copy', () => {
  const others = [configMap('default', 'quorate-copy-source-v1'), { ...configMap('kube-system', 'quorate-copy-source-v1'), kind: 'Secret' }]
  const earlier = ['', '-1'].map((suffix) => configMap('kube-system', `quorate-copy-source-v1${suffix}`))
  const { objects, manifests } = recorded([...others, ...earlier], earlier)
  expect(objects).toMatchObject([...others, { ...earlier[0], metadata: { creationTimestamp: '1970-01-01T00:00:00Z' } }])
  expect(manifests).toEqual([])
})
