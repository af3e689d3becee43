import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { command } from '../../support/cluster.js'
import { run } from '../../support/programs.js'

const testdata = (name: string) => fileURLToPath(new URL(`testdata/${name}`, import.meta.url))
const [scenario, operator] = [testdata('scenario.yaml'), [process.execPath, testdata('operator.mjs')]]
const cwd = mkdtempSync(join(tmpdir(), 'quorate-explore-test-'))
const quorate = (...args: string[]) => run(process.execPath, [command, 'explore', '--quiet=100ms', ...args], { cwd, timeoutMs: 280_000 })

afterAll(() => rmSync(cwd, { recursive: true }))

describe('quorate explore', { timeout: 300_000 }, () => {
  it.for([
    ['crash', { effect: 'Crash', step: 1, write: { verb: 'create', resource: 'secrets' } }, 'ConfigMap kube-public/blog is missing.'],
    [
      'retry',
      { effect: 'LoseResponse', step: 1, write: { verb: 'create', resource: 'configmaps', nth: 2 } },
      'ConfigMap default/blog-backup-* (2) exists, but should not.',
    ],
    ['deletion', { effect: 'Down', step: 2 }, 'ConfigMap kube-public/blog exists, but should not.'],
  ] as const)('finds the planted bug "%s", and saves the steps that lead to it', async ([bug, fault, difference]) => {
    const { code, stdout, stderr } = await quorate('--patience=3s', `--plan=${bug}.yaml`, '-o', 'json', scenario, '--', ...operator, bug)
    const { verdict, plans } = JSON.parse(stdout || '{}')
    expect([code, verdict], stderr).toEqual([1, 'failed'])
    expect(plans.at(-1)).toMatchObject({ fault, outcome: 'failed', differences: expect.arrayContaining([difference]) })
    expect(parse(readFileSync(join(cwd, `${bug}.yaml`), 'utf8'))).toMatchObject({ fault, steps: { length: fault.step } })
  })

  it('replays a plan, which passes once the bug is fixed', async () => {
    const buggy = await quorate('--patience=3s', 'crash.yaml', '--', ...operator, 'crash')
    expect(buggy).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('If the operator crashes in step 1, after create secrets blog, the cluster differs'),
    })
    expect(await quorate('crash.yaml', '--', ...operator)).toMatchObject({ code: 0 })
  })

  it('reports nothing on the corrected operator, and says what it did not compare', async () => {
    const { code, stdout } = await quorate(scenario, '--', ...operator)
    expect(stdout).toMatch(
      /not compared:\n {2}Secret default\/blog data\.password\n\nThe operator recovered from 12 of 12 plans, for 5 writes\.\n$/,
    )
    expect(code).toBe(0)
  })

  it('names the problem of an operator that does not run, or of a scenario', async () => {
    const exits = await quorate(scenario, '--', process.execPath, '-e', 'console.error("no license"); process.exit(3)')
    expect(exits).toMatchObject({ code: 1, stderr: expect.stringMatching(/the operator exited with code 3\n.*\nno license/) })
    expect((await quorate(scenario, '--', './missing')).stderr).toContain('could not be started: spawn ./missing ENOENT')
    writeFileSync(join(cwd, 'typo.yaml'), 'steps:\n  - aply: site.yaml\n')
    expect(await quorate('typo.yaml', '--', ...operator)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('typo.yaml: steps[0].aply'),
    })
    writeFileSync(join(cwd, 'no-kind.yaml'), 'steps:\n  - apply: { apiVersion: v1 }\n')
    expect((await quorate('no-kind.yaml', '--', ...operator)).stderr).toContain('no-kind.yaml: steps[0].apply: the object is not')
  })
})
