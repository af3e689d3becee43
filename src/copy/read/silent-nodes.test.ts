import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { Node } from '../../api/types/core-v1.js'
import { microTimestamp, timestamp } from '../../base/clock.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Client } from '../../client/client.js'
import { readFileCopy } from './files.js'
import { readSilentNodes, silentNodesOf } from './silent-nodes.js'

/** All times are in seconds from this moment, which is years before the clock of any test. */
const exportedAtMs = Date.UTC(2020, 0, 1)
const names = ['a', 'b', 'c']

function node(name: string, status = 'True', reportedAt = -200): Node {
  const conditions = [{ type: 'Ready', status, lastHeartbeatTime: timestamp(exportedAtMs + reportedAt * 1000) }]
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, uid: name }, status: { conditions } }
}

function leasesOf(renewals: readonly number[]): Lease[] {
  return renewals.map((seconds, at) => ({
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { namespace: 'kube-node-lease', name: names[at], uid: `lease-${at}` },
    spec: { leaseDurationSeconds: 40, renewTime: microTimestamp(exportedAtMs + seconds * 1000) },
  }))
}

const nodes = names.map((name) => node(name, 'True', -10_000))
const silentC = [{ name: 'c', failure: 'silent' }]

it.each([
  ['all nodes renew, however old the export is', [0, -9, -25], []],
  ['one has missed two renewals', [0, 0, -26], silentC],
  ["one node's clock is ahead", [120, 0, -5], []],
  ['one lags for longer than a silent node stays Ready', [0, 0, -301], []],
  ['one has no Lease', [0, 0], []],
])('finds the silent nodes of an export in which %s', (_, renewals, expected) => {
  expect(silentNodesOf(nodes, leasesOf(renewals))).toEqual(expected)
})

it('ignores a node that is not Ready, one that has just reported its status, and a malformed Lease', () => {
  const leases = leasesOf([0, 0, -40])
  for (const c of [node('c', 'Unknown'), node('c', 'True', -5)]) expect(silentNodesOf([node('a'), node('b'), c], leases)).toEqual([])
  for (const spec of [{ renewTime: 7 }, { leaseDurationSeconds: 0 }, { leaseDurationSeconds: 'long' }])
    expect(silentNodesOf(nodes, leases.with(2, { ...leases[2], spec: { ...leases[2]?.spec, ...spec } } as Lease))).toEqual([])
})

it('finds them in files', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-leases-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(
    join(directory, 'cluster.json'),
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...nodes, ...leasesOf([0, 0, -40])] }),
  )
  expect((await readFileCopy([directory])).failedNodes).toEqual(silentC)
})

it.each<[string, (seconds: number) => number[], object[], number]>([
  ['all nodes renew', () => [0, -9, -20], [], 0],
  ['one has stopped', (seconds) => [seconds, seconds, -26], silentC, 12],
  ["one node's clock is behind", (seconds) => [seconds, seconds, seconds < 10 ? -60 : -50], [], 10],
  ["one node's clock is ahead", (seconds) => [seconds + 60, seconds, seconds], [], 2],
])('finds the silent nodes of a live cluster in which %s', async (_, renewalsAt, expected, waited) => {
  const clock = new VirtualClock()
  const startMs = clock.now()
  const seconds = () => (clock.now() - startMs) / 1000
  const client = { resource: () => ({ list: async () => ({ items: leasesOf(renewalsAt(seconds())) }) }) } as unknown as Client
  const reading = readSilentNodes({ client, clock }, nodes).then((silent) => [silent, seconds()])
  for (let second = 0; second < 20; second++) await clock.advance(second === 0 ? 0 : 1_000)
  expect(await reading).toEqual([expected, waited])
})
