/** The exit codes and the output of `quorate rehearse`. The tests in src/rehearse/ cover its predictions. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { app, budget, node } from '../../src/rehearse/testdata/clusters.js'
import { readManual } from '../docs/pages.js'
import { command } from '../support/cluster.js'
import { run } from '../support/programs.js'

const directory = mkdtempSync(join(tmpdir(), 'quorate-rehearse-'))
afterAll(() => rmSync(directory, { recursive: true }))

function save(name: string, ...items: object[]): string {
  writeFileSync(join(directory, name), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  return name
}

const source = save('cluster.json', node('a1'), node('b1'), app('web', { zone: 'a' }))
const rehearse = (...flags: string[]) =>
  run(process.execPath, [command, 'rehearse', '--from', source, '--runs', '1', ...flags], { cwd: directory })

test("an interruption exits with 1, and is reported as in the README's example", async () => {
  const example = readManual()
    .find(({ path }) => path === 'README.md')
    .blocks.find(({ text }) => text.includes('$ quorate rehearse'))
  const withoutTime = (text: string) => text.replace(/for \d+s/, '')
  const { code, stdout } = await rehearse('--drain', 'all')
  expect(withoutTime(stdout)).toContain(withoutTime(example.text.split('...')[1]))
  expect(code).toBe(1)
})

test('--fail-on down accepts an interruption, but not a blocked drain', async () => {
  const { code, stdout } = await rehearse('--lose', 'zone=a', '--fail-on', 'down', '-o', 'json')
  expect(JSON.parse(stdout).scenarios).toMatchObject([
    { workloads: [{ kind: 'Deployment', namespace: 'default', name: 'web', outcome: 'interrupted' }] },
  ])
  expect(code).toBe(0)
  const blocked = await rehearse('--drain', 'all', '--fail-on', 'down', '--apply', save('budget.json', budget('web', { minAvailable: 1 })))
  expect(blocked).toMatchObject({ code: 1, stdout: expect.stringContaining('PodDisruptionBudget default/web') })
})

test.each([
  [['--lose', 'zone=x'], 'The zones are a and b.'],
  [['--lose', 'zone=a', '--surge', '1'], 'only to a drain'],
  [['--surge', '-1'], 'whole number'],
  [['--apply', 'missing.yaml'], 'missing.yaml'],
])('%j exits with 2', async (flags, message) => {
  expect(await rehearse(...flags)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) })
})
