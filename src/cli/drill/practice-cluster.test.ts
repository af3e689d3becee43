import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { clusterPaths } from '../../local/paths.js'
import { localContext } from '../local/context.js'
import { practiceClusterName } from './practice-cluster.js'

const home = mkdtempSync(join(tmpdir(), 'quorate-drill-'))
const context = { ...localContext(), home }
afterAll(() => rmSync(home, { recursive: true }))

function writeCluster(name: string, state: object): void {
  const paths = clusterPaths(home, name)
  mkdirSync(paths.dir, { recursive: true })
  writeFileSync(paths.state, JSON.stringify({ name, ...state }))
}

test.each([
  ['lab', 'practice'],
  ['practice', 'drills'],
])('rejects the hosts cluster %s and suggests creating %s', (name, other) => {
  writeCluster(name, { version: 2, runtime: 'hosts' })
  expect(() => practiceClusterName(context, name)).toThrow(
    expect.objectContaining({
      code: 'NotSupported',
      message: expect.stringContaining('drills need a cluster with simulated workers'),
      remedy: expect.stringContaining(`quorate up ${other}`),
    }),
  )
})

test('accepts any other cluster, even one that does not exist yet', () => {
  writeCluster('dev', { version: 1 })
  expect(practiceClusterName(context, 'dev')).toBe('dev')
  expect(practiceClusterName(context, 'missing')).toBe('missing')
})
