import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { criticalPaths, isCritical } from './critical-files.mjs'
import { scoreOf, survivorLines } from './score.mjs'
import { selectFiles } from './selection.mjs'
import { DurationRecorder, QuickestFirst } from './sequencer.mjs'
import { testFolderOf } from './unit-tests.mjs'

it('lists only paths that exist, and ends each folder with a slash', () => {
  const paths = Object.values(criticalPaths).flat()
  expect(paths.filter((path) => !existsSync(path) || statSync(path).isDirectory() !== path.endsWith('/'))).toEqual([])
})

it.each([
  ['src/adm/etcd/new.ts', true],
  ['src/adm/etcd/new-folder/new.ts', true],
  ['src/storage/etcd/fence/new.ts', true],
  ['src/lb/virtual-ip/new.ts', true],
  ['src/local/saved/new.ts', true],
  ['src/local/providers/hosts/saved/new.ts', true],
  ['src/local/providers/processes/saved/new.ts', true],
  ['src/rehearse/forecast/new.ts', true],
  ['src/apiserver/authz/union.ts', true],
  ['src/apiserver/authz/new.ts', false],
  ['src/adm/etcd-new.ts', false],
  ['src/adm/etcd/new.test.ts', false],
  ['src/adm/etcd/testdata/new.ts', false],
  ['src/adm/etcd/new.json', false],
])('decides whether %s is critical', (file, expected) => {
  expect(isCritical(file)).toBe(expected)
})

it.skipIf(!existsSync('.git'))('selects the critical files by default, and each has unit tests (needs a git clone)', () => {
  const files = selectFiles({})
  expect(files).toEqual(expect.arrayContaining(['src/adm/etcd/health/health.ts', 'src/apiserver/authz/union.ts']))
  expect(files.filter((file) => !isCritical(file) || !testFolderOf(file))).toEqual([])
})

it.skipIf(!existsSync('.git'))('selects source files by parts of their paths (needs a git clone)', () => {
  expect(selectFiles({ MUTATE: 'rbac/rule, authz/union' })).toEqual(['src/apiserver/authz/rbac/rule.ts', 'src/apiserver/authz/union.ts'])
  expect(() => selectFiles({ MUTATE: 'union.test.ts' })).toThrow('No source file has "union.test.ts"')
  expect(() => selectFiles({ BASE: 'no-such-branch' })).toThrow('Set BASE to a branch or commit')
})

const mutants = (status, count) =>
  Array(count).fill({ status, fileName: 'a.ts', replacement: 'true', location: { start: { line: 1, column: 2 } } })

it.each([
  ['Timeout', true, []],
  ['Ignored', false, []],
  ['Survived', false, ['a.ts:1:2: the tests accept true']],
  ['NoCoverage', false, ['a.ts:1:2: no test reaches true']],
])('counts a mutant with the status %s', (status, passed, lines) => {
  expect(scoreOf([...mutants('Killed', 8), ...mutants('Survived', 1), ...mutants(status, 1)]).passed).toBe(passed)
  expect(survivorLines(mutants(status, 1))).toEqual(lines)
})

it('runs the quickest files first, by their durations in the first run', async () => {
  const vitest = { config: { root: mkdtempSync(join(tmpdir(), 'quorate-durations-')) } }
  onTestFinished(() => rmSync(vitest.config.root, { recursive: true }))
  const run = (durations) => Object.entries(durations).map(([moduleId, duration]) => ({ moduleId, diagnostic: () => ({ duration }) }))
  const recorder = new DurationRecorder()
  recorder.onInit(vitest)
  const files = run({ scenarios: 9_000, tables: 10 })

  recorder.onTestRunEnd(files)
  recorder.onTestRunEnd(run({ scenarios: 1, tables: 10 }))

  expect(await new QuickestFirst(vitest).sort(files)).toEqual(files.toReversed())
})
