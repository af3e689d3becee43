import { expect, it } from 'vitest'
import { builtinResources } from '../registry.js'
import type { DocumentedResource } from './documents.js'
import { editionsV3, editionV2 } from './editions.js'

const all: readonly DocumentedResource[] = builtinResources().map((info) => ({ info }))

function hashesOf(resources: readonly DocumentedResource[], version = 'v1.38.0'): Record<'core' | 'apps' | 'two', string | undefined> {
  const editions = editionsV3(resources, version)
  return { core: editions.get('api/v1')?.hash(), apps: editions.get('apis/apps/v1')?.hash(), two: editionV2(resources, version).hash() }
}

it.each<[string, readonly DocumentedResource[]]>([
  ['a resource', all.filter(({ info }) => info.resource !== 'pods')],
  ['a subresource', all.map(({ info }) => ({ info: info.resource === 'pods' ? { ...info, subresources: new Map() } : info }))],
])('changes only the hashes of the documents that lose %s', (_, resources) => {
  const before = hashesOf(all)
  const after = hashesOf(resources)
  expect(after.core).not.toBe(before.core)
  expect(after.two).not.toBe(before.two)
  expect(after.apps).toBe(before.apps)
})

it('changes every hash with the version of the server', () => {
  const hashes = [...Object.values(hashesOf(all)), ...Object.values(hashesOf(all, 'v1.38.0+other'))]
  expect(new Set(hashes).size).toBe(hashes.length)
})

it('changes the hash of version 2 with an aggregated API', () => {
  const hashWith = (hash: string): string => editionV2(all, 'v1.38.0', [{ hash, addTo: (document) => document }]).hash()
  expect(hashWith('a')).not.toBe(hashWith('b'))
})
