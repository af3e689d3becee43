/** The exit codes and the output of `quorate rehearse`. The tests in src/rehearse/ cover its predictions. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { app, budget, node, spread } from '../../src/rehearse/testdata/clusters.js'
import { readManual, root } from '../docs/pages.js'
import { isMet } from '../support/action.js'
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
  const { code, stdout } = await rehearse('--drain', 'all', '--scalable', 'web')
  expect(withoutTime(stdout)).toContain(withoutTime(example.text.split('...')[1]))
  expect(code).toBe(1)
})

test('--scalable is rejected without proofs', async () => {
  expect(await rehearse('--scalable', 'web', '--no-proofs')).toMatchObject({ code: 2, stderr: expect.stringContaining('--scalable') })
})

test("a chart's claims get volumes on the user's own Nodes", async () => {
  const claim = { metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } }
  const queue = app('queue', { kind: 'StatefulSet', namespace: 'shop', replicas: 2, ...spread('queue', { nodeTaintsPolicy: 'Honor' }) })
  queue.spec.volumeClaimTemplates = [claim]
  const exported = node('c1')
  exported.metadata.uid = 'c1'
  const files = ['--from', save('nodes.json', exported), '--from', save('chart.json', queue)]
  const { code, stdout } = await rehearse(...files, '-n', 'shop', '--lose', 'zone=a', '-o', 'json')
  expect(JSON.parse(stdout).assumptions).toContainEqual(expect.stringContaining('default StorageClass'))
  expect(code).toBe(0)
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

test('a written baseline accepts an interruption, but not one in another kind of scenario', async () => {
  const gate = (...flags: string[]) => rehearse('--no-proofs', '--lose', 'zone=a', ...flags)
  expect(await gate('--write-baseline', 'risks.yaml')).toMatchObject({ code: 0, stderr: expect.stringContaining('1 accepted risk') })
  const { code, stdout } = await gate('--drain', 'all', '--baseline', 'risks.yaml', '-o', 'junit')
  expect(stdout).toContain('tests="2" failures="1" errors="0" skipped="1"')
  expect(code).toBe(1)
})

test('--to fails on a removed API, until a baseline accepts it', async () => {
  const old = save('old.json', { apiVersion: 'extensions/v1beta1', kind: 'Ingress', metadata: { name: 'web' } })
  const gate = (...flags: string[]) => rehearse('--from', old, '--upgrade', '--to', '1.34', '--fail-on', 'down', '--no-proofs', ...flags)
  expect(await gate()).toMatchObject({ code: 1, stdout: expect.stringMatching(/INCOMPATIBLE: Ingress default\/web.*old\.json/s) })
  expect(await gate('--write-baseline', 'versions.yaml')).toMatchObject({ code: 0 })
  expect(readFileSync(join(directory, 'versions.yaml'), 'utf8')).toContain('when: upgrade to v1.34')
})

test.skipIf(process.platform === 'win32')('the action rehearses manifests without a cluster, and fails with a summary', async () => {
  const { inputs, runs } = parse(readFileSync(join(root, 'action.yml'), 'utf8'))
  const stepsFor = (given: Record<string, string>): string[] => {
    const context = new Map(Object.keys(inputs).map((name) => [`inputs.${name}`, given[name] ?? '']))
    return runs.steps.filter((step) => step.if && isMet(step.if, context)).map(({ name }) => name)
  }
  const flags = `--from ${save('app.json', app('web'))} --zones 2\n--drain all --runs 1 --no-proofs\n`
  expect(stepsFor({})).toEqual(['Start the cluster'])
  expect(stepsFor({ rehearse: flags })).toEqual(['Rehearse'])
  expect(stepsFor({ rehearse: flags, name: 'ci' })).toEqual(['Start the cluster', 'Rehearse'])
  const script = `quorate() { "$NODE" "$ENTRY" "$@"; }\n${runs.steps.at(-1).run}`
  const env = { NODE: process.execPath, ENTRY: command, ARGS: flags, GITHUB_STEP_SUMMARY: 'summary.md' }
  expect(await run('bash', ['-e', '-o', 'pipefail', '-c', script], { cwd: directory, env })).toMatchObject({ code: 1 })
  expect(readFileSync(join(directory, 'summary.md'), 'utf8')).toMatch(/^## Rehearsal failed.*INTERRUPTED/s)
})

test.each([
  [['--max-surge', '1'], 'only to an upgrade'],
  [['--to', '1.34'], 'only to an upgrade'],
  [['--upgrade', '1.34'], 'Pass --upgrade --to 1.34.'],
  [['--upgrade', '--to', 'latest'], 'such as 1.33'],
  [['--baseline', 'missing.yaml', '--fail-on', 'never'], 'missing.yaml does not exist'],
  [['--lose', 'zone=x'], 'The zones are a and b.'],
  [['--lose', 'zone=a', '--surge', '1'], 'only to a drain'],
  [['--surge', '-1'], 'whole number'],
  [['--apply', 'missing.yaml'], 'missing.yaml'],
])('%j exits with 2', async (flags, message) => {
  expect(await rehearse(...flags)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) })
})
