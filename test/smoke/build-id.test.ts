import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { buildIdOf } from '../../scripts/build-id.mjs'
import { kubernetesVersion } from '../../src/api/version.js'
import { must } from '../support/programs.js'

const root = join(import.meta.dirname, '../..')

const lock = (packages: object) => ({ 'package-lock.json': JSON.stringify({ packages }) })
const sources = {
  'package.json': '{}',
  'scripts/build.mjs': '',
  'bin/a.js': '',
  'node-image/Dockerfile': '',
  'src/a/b.ts': '',
  ...lock({ ws: { version: '1' } }),
}

/** Returns the build ID of a small project in a new directory. */
function idWith(changes: Record<string, string>): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-build-id-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [file, text] of Object.entries({ ...sources, ...changes })) {
    mkdirSync(dirname(join(directory, file)), { recursive: true })
    writeFileSync(join(directory, file), text)
  }
  return buildIdOf(directory)
}

test('the build ID changes with a source file, the node image, the build script or a library', () => {
  const edits = ['src/a/b.ts', 'src/new.css', 'bin/a.js', 'node-image/Dockerfile', 'node-image/a.sh', 'scripts/build.mjs'].map((file) => ({
    [file]: 'edited',
  }))
  const ids = [{}, ...edits, lock({ ws: { version: '2' } })].map(idWith)
  expect(new Set(ids).size).toBe(ids.length)
})

test('the build ID ignores the directory, git, tests, stray files and a rewritten lock file', () => {
  const extras = ['.git/HEAD', 'README.md', 'src/a/b.test.ts', 'src/a/testdata/c.json', 'src/a/._b.ts', 'src/a/b.ts.orig']
  const rewritten = lock({ ws: { version: '1', peer: true }, fsevents: { version: '1', optional: true } })
  expect(idWith({ ...Object.fromEntries(extras.map((file) => [file, 'x'])), ...rewritten })).toBe(idWith({}))
})

test('the built command reports its build ID as build metadata of the Kubernetes version', async () => {
  const { version, buildId, gitVersion } = JSON.parse(await must(process.execPath, [join(root, 'bin/quorate.js'), 'version', '-o', 'json']))
  expect(buildId).toMatch(/^(?!0{8})[0-9a-f]{8}$/)
  expect(gitVersion).toBe(`${kubernetesVersion}+quorate.${version}.${buildId}`)
})
