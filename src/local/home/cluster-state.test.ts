import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { readState } from '../providers/processes/state.js'
import { checkClusterName, reservedPorts } from './cluster-state.js'
import { clusterPaths } from './paths.js'

let home: string
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'quorate-state-'))
})
afterEach(() => rmSync(home, { recursive: true, force: true }))

function save(name: string, contents: string | Buffer) {
  const paths = clusterPaths(home, name)
  mkdirSync(paths.dir, { recursive: true })
  writeFileSync(paths.state, contents)
  return paths
}

const state = { version: 1, portBlock: 20_100, controlPlanes: [], workers: [], etcdMembers: [], mergedInto: ['/home/zoë/config'] }
const text = JSON.stringify(state, null, 2)

it.each([
  ['a BOM', `\ufeff${text}`],
  ['CRLF', text.replaceAll('\n', '\r\n')],
  ['UTF-16LE', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('reads a cluster.json saved with %s', (_name, contents) => {
  expect(readState(save('dev', contents))).toEqual(state)
})

it('distinguishes a newer format from damage, and respects its ports', () => {
  expect(() => readState(save('newer', '{"version": 2, "portBlock": 20300}'))).toThrow(expect.objectContaining({ code: 'StateTooNew' }))
  expect(() => readState(save('binary', Buffer.of(0x7b, 0xff)))).toThrow(expect.objectContaining({ code: 'StateDamaged' }))
  expect(reservedPorts(home)).toContainEqual(expect.objectContaining({ cluster: 'newer', portBlock: 20_300 }))
})

it('accepts the names with which kind can start a cluster', () => {
  for (const name of ['e2e-v1.33', '1', 'cut-branch-', 'a'.repeat(50)]) expect(() => checkClusterName(name), name).not.toThrow()
  for (const name of ['', '.', '..', '.a', 'a.', 'a..b', 'a-.b', '-a', 'a_b', 'a/b', 'a\n', 'a'.repeat(51)])
    expect(() => checkClusterName(name), name).toThrow('invalid cluster name')
})
