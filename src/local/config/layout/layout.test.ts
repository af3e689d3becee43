import { expect, it } from 'vitest'
import { layoutDifferences } from './differences.js'
import { hostsFiles, registryRelays } from './registries.js'
import { inZones, zoneOf } from './zones.js'
import { zoneLabel } from '../../../api/well-known.js'

const inZone = (zone: string) => ({ settings: { labels: { [zoneLabel]: zone } } })

it('puts each new node into the zone with the fewest nodes, unless it has a zone', () => {
  expect(inZones([{}, {}, {}, {}], ['a', 'b', 'c']).map(zoneOf)).toEqual(['a', 'b', 'c', 'a'])
  expect(inZones([{}, inZone('b'), {}], ['a', 'b', 'c'], [inZone('a')]).map(zoneOf)).toEqual(['c', 'b', 'a'])
})

it('finds the given settings that an existing cluster does not have', () => {
  const stored = { settings: { zones: ['a'] }, controlPlanes: [{ name: 'cp-1', ...inZone('a') }], workers: [] }
  expect(layoutDifferences({ settings: { zones: ['a'], registry: undefined }, controlPlanes: [{}] }, stored)).toEqual([])
  expect(layoutDifferences({ settings: { registry: 'localhost:5001' }, controlPlanes: [inZone('b').settings] }, stored)).toEqual([
    '--registry does not match the cluster',
    '--config does not match node cp-1',
  ])
})

it('relays registries with plain HTTP, and lists the mirrors of a registry in order', () => {
  const mirrors = ['https://mirror.example.com/', 'http://10.0.0.7:5000/v2/hub'].map((url) => ({ registry: 'docker.io', url }))
  const settings = { registry: 'localhost:5001', mirrors }
  expect(registryRelays(settings).map(({ port, target }) => [port, target.host, target.port])).toEqual([
    [3129, 'localhost', 5001],
    [3131, '10.0.0.7', 5000],
  ])
  expect(hostsFiles(settings, '10.89.0.1').map(({ path, content }) => [path, content.match(/http[^"]+/g)])).toEqual([
    ['/etc/containerd/certs.d/localhost:5001/hosts.toml', ['http://10.89.0.1:3129/']],
    ['/etc/containerd/certs.d/docker.io/hosts.toml', ['https://mirror.example.com/', 'http://10.89.0.1:3131/v2/hub']],
  ])
})
