import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { clusterPaths } from '../home/paths.js'
import { hasEntriesOf } from './user-kubeconfig.js'

function kubeconfigWith(authorities: Record<string, string>): string {
  const clusters = Object.entries(authorities).map(([name, ca]) => ({ name, cluster: { 'certificate-authority-data': btoa(ca) } }))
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
  const file = join(home, 'saved')
  writeFileSync(file, kubeconfigWith(authorities))
  expect(hasEntriesOf(file, 'dev', paths)).toBe(false)

  mkdirSync(paths.dir, { recursive: true })
  writeFileSync(paths.kubeconfig, kubeconfigWith({ 'quorate-dev': 'own' }))
  expect(hasEntriesOf(file, 'dev', paths)).toBe(expected)
})
