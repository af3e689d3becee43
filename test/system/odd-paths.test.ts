/** Directory names can contain spaces and non-ASCII letters. */
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { packageDir } from '../support/hosts/control-plane.js'
import { must } from '../support/programs.js'

it('builds and runs a cluster in a path with spaces and non-ASCII letters', { timeout: 120_000 }, async ({ onTestFinished }) => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate für Zoë '))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  for (const name of ['bin', 'node-image', 'scripts', 'package.json']) cpSync(join(packageDir, name), join(dir, name), { recursive: true })
  for (const name of ['src', 'node_modules']) symlinkSync(join(packageDir, name), join(dir, name))
  const env = { QUORATE_HOME: join(dir, 'my home'), KUBECONFIG: join(dir, 'my config') }
  const node = (...args: string[]) => must(process.execPath, args, { cwd: dir, env, timeoutMs: 90_000 })
  await node('scripts/build.mjs')
  try {
    await node('bin/quorate.js', 'up', 'odd-paths', '--control-planes=1', '--workers=1')
    expect(JSON.parse(await node('bin/quorate.js', 'list', '-o', 'json'))).toMatchObject([{ name: 'odd-paths', state: 'Running' }])
  } finally {
    await node('bin/quorate.js', 'delete', 'odd-paths')
  }
})
