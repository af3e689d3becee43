import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { hasShell } from '../../../base/testdata/pasted.js'
import { directoryView } from '../directory-view.js'
import { copyFiles } from './repairs.js'

function nodeWith(files) {
  const root = mkdtempSync(join(tmpdir(), 'quorate-keys-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text)
  return { root, host: { view: directoryView(root) } }
}

test.skipIf(!hasShell('sh'))('a key survives being overwritten from another host, even twice', () => {
  const to = nodeWith({ 'sa.key': 'only copy' })
  const command = copyFiles(nodeWith({ 'sa.key': 'key', 'sa.pub': 'public' }), to, ['sa.key', 'sa.pub'], '/')
  execFileSync('sh', ['-c', `${command} && ${command}`])
  const read = (name) => readFileSync(join(to.root, name), 'utf8')
  expect(['sa.key', 'sa.pub'].map(read)).toEqual(['key', 'public'])
  expect(readdirSync(to.root).map(read)).toContain('only copy')
})
