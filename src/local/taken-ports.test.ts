import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { remove, writeFileAtomically } from '../base/node/files.js'
import { clusterPaths } from './home/paths.js'
import { thisPlatform } from './home/platform.js'
import { takenPorts } from './taken-ports.js'

const home = mkdtempSync(join(tmpdir(), 'quorate-ports-'))
afterAll(() => remove(home))
const context = { home, platform: thisPlatform(), kubeconfigVariable: join(home, 'config') }
const mapping = { settings: { ports: [{ hostPort: 8080 }] } }
writeFileAtomically(clusterPaths(home, 'dev').state, JSON.stringify({ portBlock: 20_000, apiPort: 21_043, hosts: [mapping] }))
const entry = (name: string, server: string) => ({ name, cluster: { server } })
const clusters = [
  entry('quorate-elsewhere', 'https://127.0.0.1:22000'),
  entry('quorate-remote', 'https://192.0.2.1:23000'),
  entry('kind-real', 'https://127.0.0.1:24000'),
]
writeFileAtomically(context.kubeconfigVariable, JSON.stringify({ clusters }))

it.each([
  [20_099, 'dev'],
  [20_100, undefined],
  [21_043, 'dev'],
  [21_044, undefined],
  [8080, 'dev'],
  [22_000, 'elsewhere'],
  [23_000, undefined],
  [24_000, undefined],
])('finds that port %i belongs to %s', (port, owner) => {
  expect(takenPorts(context, { name: 'test', canHaveCopies: true }).ownerOf(port)).toBe(owner)
})

it('keeps a cluster out of every block that has a port of another one', () => {
  expect(takenPorts(context, { name: 'test', canHaveCopies: false }).blocks).toEqual([20_000, 21_000, 8000])
  expect(takenPorts(context, { name: 'test', canHaveCopies: true }).blocks).toContain(22_000)
})

it('leaves a cluster the ports of its own name', () => {
  expect(takenPorts(context, { name: 'dev', canHaveCopies: true }).ownerOf(21_043)).toBeUndefined()
  expect(takenPorts(context, { name: 'elsewhere', canHaveCopies: true }).ownerOf(22_000)).toBeUndefined()
})
