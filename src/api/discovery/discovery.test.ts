import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { ResourceInfo } from '../kinds.js'
import { builtinResources } from '../registry.js'
import { aggregated, apiGroup, apiGroupList, apiResourceList, byPriority, groupsOf } from './discovery.js'

it('orders versions by stability, then number', () => {
  expect(['v1beta1', 'v1', 'foo', 'v2alpha1', 'v10', 'v2'].sort(byPriority)).toEqual(['v10', 'v2', 'v1', 'v1beta1', 'v2alpha1', 'foo'])
})

describe('custom resources', () => {
  const custom = (group: string, resource: string) =>
    ({
      group,
      version: 'v1',
      resource,
      typeId: 'custom',
      shortNames: [],
      categories: [],
      subresources: new Map(),
    }) as unknown as ResourceInfo

  it('have their groups after the built-in ones, by name', () => {
    const names = groupsOf([...builtinResources(), custom('b.example.com', 'b'), custom('a.example.com', 'a')]).map(({ name }) => name)
    expect(names.slice(-2)).toEqual(['a.example.com', 'b.example.com'])
  })

  it('are aggregated by name', () => {
    const [group] = aggregated([custom('example.com', 'b'), custom('example.com', 'a')], false).items
    expect(group?.versions[0]?.resources).toMatchObject([{ resource: 'a' }, { resource: 'b' }])
  })
})

const read = (name: string) =>
  JSON.parse(readFileSync(new URL(`../testdata/${name}`, import.meta.url), 'utf8')) as Record<string, Record<string, unknown>>
describe('equals the discovery documents of the real API server', () => {
  const infos = builtinResources()
  it('resource lists and groups', () => {
    for (const [path, document] of Object.entries(read('discovery.json'))) {
      const [, root, group = '', version] = path.split('/')
      if (root === 'api' && group) expect(apiResourceList(infos, '', group), path).toEqual(document)
      else if (root === 'apis' && version) expect(apiResourceList(infos, group, version), path).toEqual(document)
      else if (root === 'apis' && group) expect(apiGroup(infos, group), path).toEqual(document)
      else if (root === 'apis') expect(apiGroupList(infos), path).toEqual(document)
    }
  })
  it('aggregated', () => {
    const documents = read('discovery-aggregated.json')
    expect(aggregated(infos, true)).toEqual(documents['/api'])
    expect(aggregated(infos, false)).toEqual(documents['/apis'])
  })
})
