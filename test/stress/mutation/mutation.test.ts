import { existsSync } from 'node:fs'
import { expect, it } from 'vitest'
import { criticalFiles } from './critical-files.mjs'
import { scoreOf, survivorLines } from './score.mjs'
import { selectFiles } from './selection.mjs'
import { testFolderOf } from './unit-tests.mjs'

it('lists only files that exist and have unit tests in their folder', () => {
  const files = Object.values(criticalFiles).flat()
  expect(files.filter((file) => !existsSync(file) || testFolderOf(file) !== file.replace(/\/[^/]+$/, ''))).toEqual([])
  expect(selectFiles({})).toEqual(files)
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
