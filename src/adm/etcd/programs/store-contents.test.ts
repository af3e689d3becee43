import { expect, it } from 'vitest'
import type { RangeOptions } from '../../../storage/store.js'
import { readContents } from './store-contents.js'
import { storeWith } from './testdata/stand-ins.js'

it.each(['/registry', '/other/prefix'])('counts the objects under %s', async (prefix) => {
  const counted = [
    'namespaces/kube-system',
    'minions/a',
    'services/specs/default/a',
    'apiextensions.k8s.io/customresourcedefinitions/a',
    'configmaps/namespaces/kube-system',
    ...['pods', 'deployments', 'statefulsets', 'daemonsets', 'secrets', 'persistentvolumes', 'persistentvolumeclaims'].map(
      (each) => `${each}/a`,
    ),
  ]
  const keys = [...counted, 'services/endpoints/default/a', 'podtemplates/default/a'].map((key) => `${prefix}/${key}`)
  const { objects = {} } = await readContents(await storeWith(Object.fromEntries(keys.map((key) => [key, 'value']))))
  expect(Object.values(objects)).toEqual(counted.map(() => 1))
})

it('reads every key once, at one revision', async () => {
  const secrets = Array.from({ length: 1_999 }, (_, index) => [`/registry/secrets/a/${index}`, 'k8s:enc:aescbc:v1:key:x'])
  const store = await storeWith({ '/registry/namespaces/kube-system': 'k8s', ...Object.fromEntries(secrets) })
  const range = async (prefix: string, options?: RangeOptions) => {
    const result = await store.range(prefix, options)
    await store.commit({ key: '/registry/secrets/a/0', expect: 'any' })
    return result
  }
  expect(await readContents({ range })).toMatchObject({ keys: 2_000, encryptedKeys: 1_999, objects: { secrets: 1_999 } })
})

it('finds no cluster without the kube-system namespace', async () => {
  const store = await storeWith({ '/registry/namespaces/kube-system-2': '', '/registry/pods/a/b': '' })
  expect(await readContents(store)).toEqual({ keys: 2, encryptedKeys: 0, objects: undefined })
})
