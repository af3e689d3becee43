import { appendFileSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../../../src/local/upstream/testdata/release-server.js'
import { joinTestGroup } from './cpu-share.js'

const own = `quorate-tests-${process.pid}`

test('the teardown moves every process out of the group', () => {
  const root = temporaryDirectory()
  const leave = joinTestGroup(root)
  appendFileSync(join(root, own, 'cgroup.procs'), '77\n')
  leave()
  expect(readFileSync(join(root, 'cgroup.procs'), 'utf8')).toBe(`${process.pid}\n77\n`)
})

test.runIf(process.platform === 'linux')('a run removes only the groups of runs that have exited', () => {
  const root = temporaryDirectory()
  const kept = ['other', `quorate-tests-${process.ppid}`]
  for (const name of [...kept, 'quorate-tests-99999999']) mkdirSync(join(root, name))
  joinTestGroup(root)
  expect(new Set(readdirSync(root))).toEqual(new Set([...kept, own]))
})
