import { expect, it } from 'vitest'
import { builtinResources } from '../api/registry.js'
import { RemoteApis } from './aggregation/remote-apis.js'
import { LegacyDiscovery } from './legacy-discovery.js'
import type { ServedResource } from './registry/resource.js'
import { Resources } from './resources.js'

const served = (name: string): ServedResource => ({ info: builtinResources().find(({ resource }) => resource === name) }) as ServedResource

function setUp() {
  const resources = new Resources()
  const remotes = new RemoteApis()
  resources.add(served('deployments'))
  const discovery = new LegacyDiscovery({ resources, remotes, serverAddress: '127.0.0.1:6443' })
  const read = (path: string): string | undefined => {
    const document = discovery.find(path)
    return document && Buffer.concat(document.response('json').chunks).toString()
  }
  return { resources, remotes, discovery, read }
}

it('encodes a document once for each encoding', () => {
  const { discovery } = setUp()
  const json = discovery.find('/apis/apps/v1')?.response('json')
  expect(discovery.find('/apis/apps/v1')?.response('yaml').headers['content-type']).toBe('application/yaml')
  expect(discovery.find('/apis/apps/v1')?.response('json')).toBe(json)
})

it('follows the served resources', () => {
  const { resources, read } = setUp()
  expect(read('/apis/apps/v1')).not.toContain('daemonsets')
  resources.add(served('daemonsets'))
  expect(read('/apis/apps/v1')).toContain('daemonsets')
  resources.replace([served('deployments'), served('daemonsets')], [])
  expect(read('/apis/apps/v1')).toBeUndefined()
})

it('follows the APIServices', () => {
  const { remotes, read } = setUp()
  expect(read('/apis')).not.toContain('example.com')
  remotes.set([{ metadata: {}, spec: { group: 'example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 } }])
  expect(read('/apis')).toContain('example.com')
  expect(read('/apis/example.com')).toContain('example.com/v1')
  remotes.set([])
  expect(read('/apis/example.com')).toBeUndefined()
})

it.each(['other/apis', '/apis/', '/apis/apps/v1/more', '/api/v1/more'])('has no document for %s', (path) => {
  expect(setUp().read(path)).toBeUndefined()
})
