/** Checks what scripts/test.mjs prints for a small project. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { root } from '../../docs/pages.js'
import { type Run, run } from '../../support/programs.js'

function runSample(source: string, ...args: string[]): Promise<Run> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-output-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'sample.test.js'), source)
  return run(process.execPath, ['scripts/test.mjs', `--root=${directory}`, '--globals', ...args], {
    cwd: root,
    env: { TMPDIR: directory, NO_COLOR: '1' },
  })
}

it('prints only the progress, the reasons for skips and the totals of a passing run', async () => {
  const result = await runSample(`
    it('is noisy', () => { console.log('noise'); process.stderr.write('noise') })
    it.skip('mounts (needs root)', () => {})
    it('unmounts', ({ skip }) => skip('needs root'))`)
  const stdout = '0/1 files: 0 passed, 0 failed, 0 skipped\nSkipped 2: needs root\n1 passed, 0 failed, 2 skipped\n'
  expect(result).toEqual({ code: 0, stdout, stderr: '' })
})

it('prints failed tests with their output, failed hooks and unhandled errors', async () => {
  const { code, stdout } = await runSample(`
    it('compares', () => { console.log('a clue'); expect({ size: 1 }).toEqual({ size: 2 }) })
    describe('group', () => {
      afterAll(() => { throw new Error('broken hook') })
      it('leaks', () => { Promise.reject(new Error('lost promise')); return new Promise(setImmediate) })
    })`)
  for (const text of ['a clue', '"size": 2', 'sample.test.js:2:', 'broken hook', 'lost promise', 'Failed: sample.test.js > compares'])
    expect(stdout).toContain(text)
  expect(stdout).toMatch(/\n1 passed, 3 failed, 0 skipped\n$/)
  expect(code).toBe(1)
})

it.each([
  ['every test is skipped', [], 'Failed: no test ran'],
  ['no file matches', ['missing'], 'No test files found'],
])('fails if %s', async (_title, args, message) => {
  expect(await runSample("it.skip('waits', () => {})", ...args)).toMatchObject({ code: 1, stdout: expect.stringContaining(message) })
})
