import { expect, it } from 'vitest'
import { crashingPod, named } from '../bundle/testdata/planted.js'
import type { ClusterView } from '../reads/cluster-view.js'
import { diagnose } from '../verdict/diagnose.js'
import { filtersOf } from './filter.js'
import { redactedReport } from './report.js'

const secretWith = (password: string) => named('login', { type: 'Opaque', stringData: { password } })
const filterFor = (items: object[], secrets: object[] = []) => filtersOf([{ group: '', items }], secrets)({})

it("hides a password that is a known word in a program's text, but not in the doctor's own sentences", () => {
  const text = 'the admission of the pod has failed'
  const finding = {
    check: 'a',
    area: 'application',
    cause: text,
    about: [{ kind: 'Pod', name: 'admission' }],
    evidence: [text],
    remedy: text,
  }
  const diagnosis = diagnose([{ found: [finding], notChecked: [{ check: 'b', why: text }], checked: 1, isIncomplete: false }])
  const view = { secretsRead: () => [secretWith('admission')], objectsRead: () => [] } as unknown as ClusterView
  expect(redactedReport(diagnosis, view)).toMatchObject({
    causes: [{ cause: text, advice: text, about: [{ name: 'admission' }], evidence: ['the (hidden) of the pod has failed'] }],
    notChecked: [{ why: text }],
  })
})

it('withholds a command that sets a password, but not one that only has the same word', () => {
  const { isSafeCommand } = filterFor([], [secretWith('admission')])
  expect(['kubectl set env deployment/web PASSWORD=admission', 'kubectl get admission'].map(isSafeCommand)).toEqual([false, true])
})

it.each([
  ['swordfish', true],
  ['blue falcon', true],
  ['Tr0ub4dor7', false],
])('a command with the value %j of a variable is safe: %s', (value, isSafe) => {
  const { isSafeCommand } = filterFor([crashingPod('web', { env: [{ name: 'A', value }] })])
  expect(isSafeCommand(`kubectl logs ${value}`)).toBe(isSafe)
})

it('hides the value of a key that fills a variable for a password, although its own name is harmless', () => {
  const settings = named('settings', { data: { LOG_LEVEL: 'debug' } })
  const textWith = (name: string) => {
    const env = [{ name, valueFrom: { configMapKeyRef: { name: 'settings', key: 'LOG_LEVEL' } } }]
    return filterFor([settings, crashingPod('web', { env })]).text('invalid level debug', 'program')
  }
  expect([textWith('LOG_LEVEL'), textWith('DB_PASSWORD')]).toEqual(['invalid level debug', 'invalid level (hidden)'])
})

it.each([
  ['zebra', 'unknown command "zebra"'],
  ['swordfish', 'unknown command "(hidden)"'],
])('shows the unknown command %s only if a command line starts with it', (word, expected) => {
  const pod = crashingPod('web', { command: ['app', 'zebra'], env: [{ name: 'A', value: 'swordfish' }] })
  const elsewhere = named('other', {}, { namespace: 'other' })
  expect(filterFor([pod, elsewhere]).text(`unknown command "${word}"`, 'program')).toBe(expected)
})

it.each([
  ['timeout=30s', true],
  ['Xk9/timeout=30s', false],
])('the query %s is shown: %s', (query, isShown) => {
  expect(filterFor([]).text(`GET /ready?${query} failed`, 'program')).toBe(`GET /ready?${isShown ? query : '(hidden)'} failed`)
})
