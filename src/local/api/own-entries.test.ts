import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { clusterPaths } from '../home/paths.js'
import { thisPlatform } from '../home/platform.js'
import { hasEntriesOf } from './current-context.js'

function kubeconfigWith(authorities: Record<string, string>, port = 20_000): string {
  const server = `https://127.0.0.1:${port}`
  const clusters = Object.entries(authorities).map(([name, ca]) => ({ name, cluster: { server, 'certificate-authority-data': btoa(ca) } }))
  return JSON.stringify({ clusters })
}

it.each([
  [{ 'kind-dev': 'own' }, true],
  [{ 'kind-dev': 'own', 'quorate-dev': 'own', other: 'other' }, true],
  [{ 'kind-dev': 'other' }, false],
  [{ 'kind-dev': 'own', 'quorate-dev': 'other' }, false],
  [{ other: 'own' }, false],
])("a file with the CAs %j has only the cluster's own entries under its names: %s", (authorities, expected) => {
  const home = mkdtempSync(join(tmpdir(), 'quorate-entries-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const paths = clusterPaths(home, 'dev')
  const context = { home, platform: thisPlatform() }
  const file = join(home, 'saved')
  writeFileSync(file, kubeconfigWith(authorities))
  expect(hasEntriesOf(context, file, 'dev')).toBe(false)

  mkdirSync(paths.dir, { recursive: true })
  writeFileSync(paths.kubeconfig, kubeconfigWith({ 'quorate-dev': 'own' }))
  expect(hasEntriesOf(context, file, 'dev')).toBe(expected)

  // A restored copy in another home has the same CA.
  writeFileSync(file, kubeconfigWith(authorities, 20_100))
  expect(hasEntriesOf(context, file, 'dev')).toBe(false)
})
