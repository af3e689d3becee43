import { once } from 'node:events'
import { createServer } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { manifestOf, lab, simulation } from '../../../saved/testdata/manifests.js'
import { loadedReleases, savedHosts, savedLab } from './hosts.js'

const host = { name: 'cp-1', role: 'control-plane', index: 1 }

it('finds a lab only in the file of a lab', () => {
  const files = [{ manifest: manifestOf(lab) }, { manifest: manifestOf(simulation) }, undefined]
  expect(files.map((saved) => savedLab({ saved }))).toEqual([lab, undefined, undefined])
})

it('does not set up a restored host again', async () => {
  expect(await savedHosts(lab, {})).toStrictEqual([{ ...host, setup: 'done' }])
  expect(await savedHosts({ ...lab, init: false }, {})).toStrictEqual([host])
})

it.each([
  { isCopy: true, isBusy: true, outcome: 'another port' },
  { isCopy: true, owner: 'stopped', outcome: 'another port' },
  { isCopy: true, outcome: 'its port' },
  { isCopy: false, owner: 'unrelated', outcome: 'its port' },
  { isCopy: false, isBusy: true, outcome: 'PortBusy' },
])('gives a port mapping $outcome with %j', async ({ isCopy, isBusy, owner, outcome }) => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const mapping = { address: '127.0.0.1', hostPort: server.address().port, nodePort: 80, ...(!isBusy && { protocol: 'sctp' }) }
  const choice = { progress: { done: vi.fn() }, taken: { ownerOf: () => owner }, isCopy: async () => isCopy }
  const hosts = savedHosts({ ...lab, nodes: [{ ...host, settings: { labels: { a: 'b' }, ports: [mapping] } }] }, choice)
  const hostPort = outcome === 'its port' ? mapping.hostPort : 0
  expect(await hosts.then(([{ settings }]) => settings).catch(({ code }) => code)).toEqual(
    outcome === 'PortBusy' ? outcome : { labels: { a: 'b' }, ports: [{ ...mapping, hostPort }] },
  )
  expect(choice.progress.done).toHaveBeenCalledTimes(outcome === 'another port' ? 1 : 0)
})

it.each([
  [{ upstream: { target: 'arm' } }, 'arm'],
  [{}, undefined],
  [undefined, undefined],
])('keeps the loaded releases with %j', (settings, target) => {
  expect(loadedReleases({ loadedVersions: ['v1.34.0'] }, settings)).toEqual([{ version: 'v1.34.0', target }])
})
