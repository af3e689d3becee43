/** Runs the release check in a small project, whose build, suites and `quorate` command only log their calls. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { variableOf } from '../../../scripts/processes.mjs'
import { rotation, selectStages, stages } from '../../../scripts/release/stages.mjs'
import { selectingOptions, suites, testFilesOf } from '../../../scripts/suites/table.mjs'
import { root } from '../../docs/pages.js'
import { isOnPath, run } from '../../support/programs.js'

const fakeSuite = `
  import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
  const { env, argv: [, , , suite] } = process
  appendFileSync('calls', [suite, env.FILES, env.FOCUS].filter(Boolean).join(' ') + '\\n')
  console.log('1 passed, 0 failed, ' + (env.SKIPS === suite ? 2 : 0) + ' skipped')
  if (env.FAILS === suite) process.exitCode = 1
  if (env.EDITS === suite) appendFileSync('src/a.ts', 'edited')
  if (env.HANGS === suite) {
    mkdirSync(env.TMPDIR + '/home/clusters/left', { recursive: true })
    writeFileSync('hanging', JSON.stringify({ pid: process.pid, scratch: env.TMPDIR }))
    setTimeout(() => {}, 120_000)
  }`
const files = {
  Makefile: 'dist/types:\n\techo build >> calls\n',
  'package.json': '{}',
  'bin/quorate.js': "require('node:fs').appendFileSync('calls', process.argv.slice(2).join(' ') + '\\n')",
  'node-image/Dockerfile': '',
  'scripts/suite.mjs': fakeSuite,
  'src/a.ts': '',
}

describe.skipIf(process.platform !== 'linux' || !isOnPath('make'))('the release check (needs Linux and make)', () => {
  let cwd: string
  const settings = (env: object) => ({
    cwd,
    env: { ...process.env, STAGES: 'unit,upgrade,conformance', ROTATE: '', MAKEFLAGS: '', TMPDIR: cwd, ...env },
  })

  async function check(env = {}) {
    writeFileSync(join(cwd, 'calls'), '')
    const result = await run(process.execPath, ['scripts/release-check.mjs'], settings(env))
    return { ...result, calls: readFileSync(join(cwd, 'calls'), 'utf8').match(/.+/g) ?? [] }
  }

  async function hangInUpgrade() {
    const child = spawn(process.execPath, ['scripts/release-check.mjs'], { ...settings({ HANGS: 'lab' }), stdio: 'ignore' })
    const exited = once(child, 'exit')
    const stop = (signal: NodeJS.Signals) => {
      child.kill(signal)
      return exited
    }
    onTestFinished(() => void child.kill())
    const { pid, scratch } = await vi.waitFor(() => JSON.parse(readFileSync(join(cwd, 'hanging'), 'utf8')), 50_000)
    return { stop, left: () => ({ process: variableOf(pid, 'HANGS') === 'lab', files: existsSync(scratch) }) }
  }

  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), 'quorate-release-'))
    cpSync(join(root, 'scripts'), join(cwd, 'scripts'), { recursive: true })
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, file)), { recursive: true })
      writeFileSync(join(cwd, file), text)
    }
  })
  afterEach(() => rmSync(cwd, { recursive: true }))

  it('builds once, ignores inherited options, and claims a pass only when every stage has passed', async () => {
    const some = await check({ FILES: 'other', FOCUS: 'other' })
    expect(some).toMatchObject({ code: 0, calls: ['build', 'unit', 'lab clusters/upgrade', 'conformance'] })
    expect(some.stdout).toContain('still has to pass: lint, smoke')
    expect(some.stdout).not.toContain('has passed the release check')

    const rest = await check({ STAGES: '' })
    expect(rest.calls.slice(1)).toHaveLength(stages.length - 3)
    expect(rest.stdout).toContain('has passed the release check')
  })

  it.each([
    ['fails', { FAILS: 'lab' }, 'it exited with 1'],
    ['skips the tests that it selects', { SKIPS: 'lab' }, 'it skipped 2 of its tests'],
  ])('continues after a stage that %s, and then repeats only that stage', async (_title, env, reason) => {
    expect(await check(env)).toMatchObject({ code: 1, stdout: expect.stringContaining(reason) })

    expect(await check()).toMatchObject({ code: 0, calls: ['build', 'lab clusters/upgrade'] })
  })

  it('counts only the passes of the same build', async () => {
    await check({ STAGES: 'unit' })

    writeFileSync(join(cwd, 'src/a.ts'), 'edited')
    expect((await check({ STAGES: 'unit' })).calls).toEqual(['build', 'unit'])

    writeFileSync(join(cwd, 'src/a.ts'), '')
    expect((await check({ STAGES: 'unit' })).calls).toEqual([])
  })

  it('discards the result of a stage during which the source changed', async () => {
    expect(await check({ EDITS: 'unit' })).toMatchObject({ code: 2, stderr: expect.stringContaining('The source changed') })

    writeFileSync(join(cwd, 'src/a.ts'), '')
    expect((await check()).calls).toContain('unit')
  })

  it("resumes after a kill, and first removes the stage's processes and clusters", async () => {
    const { stop, left } = await hangInUpgrade()
    await stop('SIGKILL')
    expect(left()).toEqual({ process: true, files: true })

    expect(await check()).toMatchObject({ code: 0, calls: ['delete left', 'build', 'lab clusters/upgrade', 'conformance'] })
    expect(left()).toEqual({ process: false, files: false })
  })

  it('rejects a second check, and cleans up when it is interrupted', async () => {
    const { stop, left } = await hangInUpgrade()

    expect(await check()).toMatchObject({ code: 2, calls: [], stderr: expect.stringContaining('Another release check') })
    expect(left()).toEqual({ process: true, files: true })

    expect(await stop('SIGINT')).toEqual([2, null])
    expect(left()).toEqual({ process: false, files: false })
  })

  it.each([
    [{ STAGES: 'upgrades' }, 'There is no stage named "upgrades"'],
    [{ ROTATE: 'all' }, 'Set it to the number'],
  ])('rejects %j before it builds', async (env, message) => {
    expect(await check(env)).toMatchObject({ code: 2, calls: [], stderr: expect.stringContaining(message) })
  })
})

describe('the stages', () => {
  const names = (list: { name: string }[]) => list.map(({ name }) => name)
  const from = (year: number) => ({ build: 'a', passed: true, finishedAt: `${year}-01-01T00:00:00Z`, seconds: 1, skipped: 0 })
  const recent = Object.fromEntries(names(suites).map((name) => [name, from(2026)]))

  it.each(stages.filter(({ name, suite }) => name !== suite))('$name selects options and files that its suite has', (stage) => {
    const suite = suites.find(({ name }) => name === stage.suite)

    expect(selectingOptions(suite)).toEqual(expect.arrayContaining(Object.keys(stage.options)))
    for (const part of stage.options.FILES?.split(',') ?? []) expect(testFilesOf(suite)).toContainEqual(expect.stringContaining(part))
    expect(names(suites)).not.toContain(stage.name)
  })

  it('rotates a suite without a result first, and then the oldest', () => {
    const results = { ...recent, lab: from(2025), vm: from(2024), fuzz: undefined }

    expect(names(rotation(results)).slice(0, 3)).toEqual(['fuzz', 'vm', 'lab'])
  })

  it('chooses the same rotating suites when a check resumes', () => {
    const before = { ...recent, lab: from(2025), vm: from(2024) }
    const options = { STAGES: 'unit', ROTATE: '2' }
    const own = { vm: from(2027) }

    expect(names(selectStages(options, before, {}))).toEqual(['unit', 'vm', 'lab'])
    expect(names(selectStages(options, { ...before, ...own }, own))).toEqual(['unit', 'vm', 'lab'])
  })
})
