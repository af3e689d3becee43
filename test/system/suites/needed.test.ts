import { existsSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import { guards } from '../../../scripts/suites/guards.mjs'
import { neededRuns } from '../../../scripts/suites/needed.mjs'
import { selectingOptions, suites, testFilesOf } from '../../../scripts/suites/table.mjs'
import { root } from '../../docs/pages.js'

const longSuites = suites.filter(({ inCi }) => !inCi)
const allGuards = Object.values(guards).flat()

it('assigns every folder of src/, and only paths that exist', () => {
  const folders = readdirSync(join(root, 'src'), { withFileTypes: true }).filter((entry) => entry.isDirectory())

  expect(folders.map(({ name }) => `src/${name}/`).filter((path) => !guards[path])).toEqual([])
  expect(Object.keys(guards).filter((path) => !existsSync(join(root, path)))).toEqual([])
})

it('uses every long suite, with files and options that the suite has', () => {
  expect(new Set(allGuards.map(({ suite }) => suite))).toEqual(new Set(longSuites.map(({ name }) => name)))
  for (const { suite: name, file, options = {} } of allGuards) {
    const suite = longSuites.find((each) => each.name === name)
    if (file) expect(testFilesOf(suite).map((path) => basename(path, '.test.ts'))).toContain(file)
    expect(selectingOptions(suite)).toEqual(expect.arrayContaining(Object.keys(options)))
  }
})

it.each([
  ['the guard of the innermost folder', ['src/doctor/host/pki/new/a.ts'], ['faults FILES=test/lab/faults/pki.test.ts']],
  ['a changed long test', ['test/lab/faults/peers.test.ts'], ['faults FILES=test/lab/faults/peers.test.ts']],
  ['nothing for a unit test', ['src/doctor/host/view.test.ts'], []],
  ['a run once, with quoted options', ['action.yml', '.npmrc'], ["install TEST='npm 11'"]],
  ['nothing for a longer file name', ['action.yml.orig'], []],
  ['a whole suite instead of its parts', ['src/e2e/e2e.ts', 'test/lab/faults/matrix.ts'], ['faults']],
])('selects %s', (_title, files, runs) => {
  expect(neededRuns(files).map(({ command }) => command)).toEqual(runs.map((run) => `make suite NAME=${run}`))
})

it.each([
  ['a file in a critical folder', ['src/adm/etcd/health/health.ts'], ['src/adm/etcd/health/health.ts']],
  [
    'only the critical files, in one run',
    ['src/lb/virtual-ip/rules.ts', 'src/lb/balancer.ts', 'src/apiserver/authz/union.ts'],
    ['src/lb/virtual-ip/rules.ts,src/apiserver/authz/union.ts'],
  ],
  ['no deleted file', ['src/adm/etcd/deleted.ts'], []],
  ['no test', ['src/lb/virtual-ip/rules.test.ts'], []],
])('mutates %s', (_title, files, lists) => {
  const runs = neededRuns(files).filter(({ command }) => command.includes('NAME=mutation'))

  expect(runs.map(({ command }) => command)).toEqual(lists.map((list) => `make suite NAME=mutation MUTATE=${list}`))
})
