import { expect, test } from 'vitest'
import type { JsonValue, UnknownObject } from '../../api/object.js'
import { jsonPatch } from '../../api/patch/json-patch.js'
import { bookshopObjects } from './bookshop.js'
import { isTarget, mutate, undoPatchOf } from './mutation.js'
import { mutationsOf } from './mutations.js'

const objects: UnknownObject[] = [
  ...bookshopObjects('shop'),
  { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'files' }, data: { 'a/b.conf': '# comment\nlisten 80;\nalias /srv;\n' } },
  { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'one' }, spec: { enabled: true }, status: { ready: true } },
]
const mutations = mutationsOf(objects, 1)

test('a seed determines the mutations', () => {
  expect(mutationsOf(objects, 1)).toEqual(mutations)
  expect(mutationsOf(objects, 2)).not.toEqual(mutations)
})

test('each mutation changes one object in its own way, and can be undone', () => {
  const seen = new Set([JSON.stringify(objects)])
  for (const mutation of mutations) {
    const changed = mutate(objects, mutation)
    seen.add(JSON.stringify(changed))
    const target = changed.find((object) => isTarget(mutation, object)) as JsonValue | undefined
    const original = objects.find((object) => isTarget(mutation, object))
    expect(target && jsonPatch(target, undoPatchOf(mutation, objects))).toEqual(mutation.type === 'delete' ? undefined : original)
  }
  expect(seen.size).toBe(mutations.length + 1)
})

test('the first mutations are spread over the objects', () => {
  const first = mutations.slice(0, 100)
  expect(first.filter(({ kind }) => kind === 'Deployment').length).toBeLessThan(50)
  expect(new Set(first.map(({ kind, name }) => `${kind}/${name}`)).size).toBeGreaterThan(12)
  expect(new Set(mutations.map(({ type }) => type)).size).toBe(8)
})

test('the rules apply to unknown kinds, but not to their identity or status', () => {
  const own = mutations.filter(({ kind }) => kind === 'Widget').map(({ type, field }) => `${type} ${field}`)
  expect(own.sort()).toEqual(['delete ', 'flip spec.enabled', 'remove spec', 'remove spec.enabled'])
})

test('a file changes outside of its comments, and a Secret stays encoded', () => {
  expect(new Set(mutations.filter(({ type }) => type === 'file-token').map(({ from }) => from))).toEqual(
    new Set(['listen', '80', 'alias', '/srv']),
  )
  const typo = mutations.find(({ kind, type }) => kind === 'Secret' && type === 'typo')
  expect(typo).toMatchObject({ from: 'paperback', value: btoa(typo?.to ?? '') })
})
