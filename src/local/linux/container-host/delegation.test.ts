import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { expect, it, onTestFinished } from 'vitest'
import { bootScript } from './boot-script.js'
import { delegationOf, scopeScript } from './delegation.js'

const slice = '/user.slice/user-1000.slice/user@1000.service/app.slice'

it('needs a scope with the cpu, memory and pids controllers', () => {
  const withControllers = (names: string) => delegationOf({ status: 0, stdout: `${slice}/a.scope\n${names}\n`, stderr: '' })
  expect(withControllers('cpu memory pids')).toEqual({ slice })
  expect(withControllers('cpuset memory pids')).toMatchObject({ cause: expect.stringMatching(/: cpu$/) })
  expect(delegationOf({ status: 1, stdout: '', stderr: 'No bus\n' })).toMatchObject({ cause: expect.stringContaining('(No bus)') })
})

it.skipIf(process.platform === 'win32')('moves to a child of the scope, enables the controllers and passes the arguments unchanged', () => {
  const mount = mkdtempSync(`${tmpdir()}/quorate-scope-`)
  onTestFinished(() => rmSync(mount, { recursive: true }))
  mkdirSync(`${mount}/a.scope`)
  const input = scopeScript('/a.scope', ['printf', '%s|', '', bootScript], mount)
  expect(execFileSync('sh', { input, encoding: 'utf8' })).toBe(`|${bootScript}|`)
  expect(readFileSync(`${mount}/a.scope/node/cgroup.procs`, 'utf8')).toBe('0\n')
  expect(readFileSync(`${mount}/a.scope/cgroup.subtree_control`, 'utf8')).toBe('+cpu +memory +pids\n')
})
