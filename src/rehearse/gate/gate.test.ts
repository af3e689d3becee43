import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import type { Outcome, Rehearsal } from '../../availability/rehearsal.js'
import { rehearsalOf, scenario, stoppedUpgrade, workload } from '../testdata/results.js'
import { acceptingBaseline } from './accept.js'
import { readBaseline, readBaselineToReplace, writeBaseline } from './baseline-file.js'
import { evaluate, exitCodeOf } from './evaluate.js'

const directory = mkdtempSync(join(tmpdir(), 'quorate-baseline-'))
afterAll(() => rmSync(directory, { recursive: true }))
const file = join(directory, 'risks.yaml')

const failOn = 'interrupted'
const entry = { subject: 'Deployment shop/web', when: 'lose zone', outcome: 'interrupted', reason: 'A cache: see #12' } as const
const web = (outcome: Outcome, name = 'lose zone=a', omitted = []) => rehearsalOf([scenario(name, [workload('web', outcome)])], omitted)
const omitting = (subject: string, outcome: Outcome = 'unaffected') => web(outcome, 'lose zone=a', [subject])
const job = (name: string) => rehearsalOf([scenario('drain all', [workload(name, 'interrupted', { kind: 'Job' })])])

function blocked(node: string): Rehearsal {
  const blocker = { node, workload: entry.subject, pod: `shop/web-${node}`, budgets: [], reason: '', fix: '' }
  return rehearsalOf([scenario('drain all', [], { blockers: [blocker] })])
}

test.each([
  ['no effect', web('unaffected'), [0, 0, 0, 0, 0]],
  ['a degraded workload', web('degraded'), [1, 0, 0, 0, 0]],
  ['an outage', web('down'), [1, 1, 1, 1, 0]],
  ['an unknown outcome', web('unknown'), [1, 1, 0, 0, 0]],
  ['an interruption and an omission', omitting('a.yaml', 'interrupted'), [1, 1, 1, 2, 0]],
  ['a blocked drain', blocked('a1'), [1, 1, 1, 1, 0]],
  ['a stopped upgrade', rehearsalOf([scenario('upgrade all', [], { upgrade: stoppedUpgrade })]), [1, 1, 1, 1, 0]],
  ['a lost control plane', rehearsalOf([scenario('lose all', [], { controlPlane: { outcome: 'down', reason: '' } })]), [1, 1, 1, 1, 0]],
])('the exit codes for %s', (_, rehearsal, codes) => {
  const thresholds = ['degraded', 'unknown', 'interrupted', 'down', 'never'] as const
  expect(thresholds.map((each) => exitCodeOf(evaluate(rehearsal, { failOn: each })))).toEqual(codes)
})

test.each([
  ['another node', web('down', 'lose node=a1'), web('down', 'lose kubernetes.io/hostname=b7'), 'passed'],
  ['a milder outcome in another zone', web('down'), web('interrupted', 'lose zone=b'), 'passed'],
  ['another blocking pod', blocked('a1'), blocked('b7'), 'passed'],
  ["a CronJob's next Job", job('backup-29540160'), job('backup-29540220'), 'passed'],
  ['the same omission', omitting('a.yaml'), omitting('a.yaml'), 'passed'],
  ['another omission', omitting('a.yaml'), omitting('b.yaml'), 'incomplete'],
  ['a worse outcome', web('interrupted'), web('down'), 'failed'],
  ['a node in place of a zone', web('down'), web('down', 'lose node=a1'), 'failed'],
  ['one zone in place of two', web('down', 'lose zone=a,zone=b'), web('down'), 'failed'],
  ['another selection', web('down', 'lose all'), web('down', 'lose pool=spot'), 'failed'],
  ['a blocked drain in place of an outage', web('down', 'drain all'), blocked('a1'), 'failed'],
  ['an outage of an omitted workload', omitting(entry.subject), web('down'), 'failed'],
])('a written baseline meets %s', (_, before, after, verdict) => {
  writeBaseline(file, acceptingBaseline(before, { failOn }))
  const policy = { failOn, baseline: readBaseline(file) } as const
  expect(evaluate(before, policy)).toMatchObject({ verdict: 'passed', staleEntries: [] })
  expect(evaluate(after, policy).verdict).toBe(verdict)
})

test.each([
  [undefined, 'interrupted', 'failed'],
  [undefined, 'unknown', 'passed'],
  [{ failOn: 'never' }, 'interrupted', 'failed'],
  [{ failOn: 'never' }, 'unknown', 'passed'],
])('under the policy %j, the outcome %s has %s', (policy, outcome, verdict) => {
  expect(evaluate(web(outcome), policy).verdict).toBe(verdict)
})

test.each([
  ['degraded', 'degraded', 'accepted'],
  ['interrupted', 'degraded', 'tolerated'],
  ['down', 'interrupted', 'accepted'],
  ['unknown', 'interrupted', 'new'],
])('an entry for %s makes the outcome %s %s', (accepted, outcome, status) => {
  expect(evaluate(web(outcome), { failOn, baseline: [{ ...entry, outcome: accepted }] }).risks).toMatchObject([{ status }])
})

test.each([
  [entry, [], true],
  [entry, [entry.subject], false],
  [entry, ['a.yaml', 'all workloads'], false],
  [{ subject: 'a.yaml', outcome: 'omitted' }, [], true],
  [{ subject: 'Kafka bank-2/events', outcome: 'omitted' }, [], false],
  [{ subject: 'the file of Kafka bank/events', outcome: 'omitted' }, [], true],
])('the unused entry %j, with the omissions %j, is stale: %s', (unused, omitted, isStale) => {
  const { staleEntries } = evaluate(web('unaffected', 'lose zone=a', omitted), { failOn, baseline: [unused], namespaces: ['shop'] })
  expect(staleEntries).toEqual(isStale ? [unused] : [])
})

test('a new baseline has the worst outcome of each risk, in a fixed order', () => {
  const zones = [
    scenario('lose zone=a', [workload('web', 'interrupted'), workload('api', 'interrupted'), workload('cache', 'degraded')]),
    scenario('lose zone=b', [workload('web', 'down'), workload('db', 'interrupted')]),
  ]
  const baseline = [entry, { ...entry, reason: undefined }]
  expect(acceptingBaseline(rehearsalOf(zones), { failOn, baseline })).toEqual([
    { ...entry, subject: 'Deployment shop/api', reason: undefined },
    { ...entry, subject: 'Deployment shop/db', reason: undefined },
    { ...entry, outcome: 'down' },
  ])
})

test('a rehearsal of nothing cannot be accepted', () => {
  const baseline = [entry, { subject: 'all workloads', outcome: 'omitted' }] as const
  expect(evaluate(omitting('all workloads'), { failOn, baseline })).toMatchObject({ verdict: 'incomplete', staleEntries: [] })
})

test('an update drops fixed risks, and keeps reasons and the entries that were not tested', () => {
  const untested = [
    { ...entry, subject: 'Deployment bank/web' },
    { ...entry, when: 'drain' },
  ]
  const policy = { failOn, baseline: [entry, ...untested], namespaces: ['shop'] } as const
  expect(evaluate(web('degraded'), policy).staleEntries).toEqual([entry])
  expect(acceptingBaseline(web('degraded'), policy)).toEqual(untested)
  expect(acceptingBaseline(web('down'), policy)).toEqual([...untested, { ...entry, outcome: 'down' }])
})

test('a baseline can be saved as UTF-16 with CRLF', () => {
  writeBaseline(file, [entry])
  writeFileSync(file, `\ufeff${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`, 'utf16le')
  expect(readBaselineToReplace(file)).toEqual([entry])
})

test.each([
  ['RehearsalBaseline', 'Deployment', 'does not have kind'],
  ['v1alpha1', 'v2', 'apiVersion must be'],
  ['accepted:', 'acepted:', 'unknown field "acepted"'],
  ['reason:', 'reson:', 'accepted[0]: unknown field "reson"'],
  ['interrupted', 'interupted', 'outcome must be'],
  ['lose zone', 'lose zone=a', '"when" must be'],
  [entry.subject, 'all workloads', 'cannot be accepted'],
  ['when:', 'when: [', 'line'],
])('a file in which %s became %s is neither read nor replaced', (right, wrong, message) => {
  writeBaseline(file, [entry])
  writeFileSync(file, readFileSync(file, 'utf8').replace(right, wrong))
  expect(() => readBaseline(file)).toThrow(message)
  expect(() => readBaselineToReplace(file)).toThrow('replaces only a valid baseline')
})

test('an unusable path is rejected', () => {
  const missing = join(directory, 'missing', 'risks.yaml')
  expect(() => readBaseline(missing)).toThrow('does not exist')
  expect(() => readBaselineToReplace(missing)).toThrow('cannot write')
  expect(() => readBaselineToReplace(directory)).toThrow('not a regular file')
})

test('a stored baseline of version v1alpha1 opens', () => {
  expect(readBaseline(fileURLToPath(new URL('testdata/baseline-v1alpha1.yaml', import.meta.url)))).toEqual([
    { subject: 'Deployment default/web', when: 'lose zone', outcome: 'interrupted', reason: 'An internal tool that can wait.' },
    { subject: 'Kafka streams/events', outcome: 'omitted' },
  ])
})
