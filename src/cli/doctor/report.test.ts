import { expect, test } from 'vitest'
import { reportText } from './report.js'

const cause = (more: object) => ({
  check: 'x',
  area: 'node' as const,
  cause: 'Node a is off',
  about: [],
  evidence: ['no lease'],
  leadsTo: [],
  advice: 'Start it.',
  commands: [],
  retry: [],
  changes: [],
  rollback: [],
  ...more,
})

const evidence = { entries: [], cut: { count: 0, objects: [] } }
const unhealthy = { verdict: 'unhealthy', observations: [], evidence, tooYoung: [], recentChanges: [] } as const

test('lists risks after failures and counts them separately', () => {
  const causes = [cause({}), cause({ cause: 'one copy', isRisk: true })]
  const text = reportText({ ...unhealthy, causes, notChecked: [], checked: 9 }, 'prod')
  expect(text.split('\n')).toEqual([
    'prod: 1 root cause found, 1 risk (9 checks)',
    '',
    '1. Node a is off',
    '   Evidence:  no lease',
    '   Next step: Start it.',
    '',
    'Risk: one copy',
    '   Evidence:  no lease',
    '   Next step: Start it.',
  ])
})

test('truncates a long list of effects and counts the rest', () => {
  const leadsTo = Array.from({ length: 40 }, (_, index) => `web-${index} is down`)
  const lines = reportText({ ...unhealthy, causes: [cause({ leadsTo })], notChecked: [], checked: 9 }, 'prod').split('\n')
  expect(lines.filter((line) => line.includes('web-'))).toHaveLength(8)
  expect(lines).toContain('              and 32 more')
})

test('no field can break a line or control the terminal', () => {
  const [hostile, shown] = ['\u001b[2J\n   Next step: rm', '\\u001b[2J\\n   Next step: rm']
  const report = (text: string) => {
    const causes = [
      cause({
        cause: text,
        evidence: [text],
        leadsTo: [text],
        advice: text,
        commands: [text],
        retry: [text],
        changes: [text],
        rollback: [text],
      }),
    ]
    const tooYoung = [{ kind: 'Pod', namespace: 'shop', name: text, state: text }]
    return reportText({ ...unhealthy, tooYoung, recentChanges: [text], causes, notChecked: [{ check: 'x', why: text }], checked: 1 }, text)
  }
  expect(report(hostile)).toBe(report('FIELD').replaceAll('FIELD', shown))
})

test.each([
  [[], 'The evidence in -o json has 5 other errors.'],
  [
    [cause({ check: 'evidence', cause: 'web logs: no price' })],
    'Unexplained, and new or still recurring:\n  web logs: no price\n  and 4 more, which -o json lists',
  ],
])('counts the unexplained evidence that it does not show: %#', (observations, expected) => {
  const all = { entries: [{ cause: 1 }, {}, {}], cut: { count: 3, objects: [] } }
  const text = reportText({ ...unhealthy, causes: [cause({})], observations, evidence: all, notChecked: [], checked: 9 }, 'prod')
  expect(text.split('\n\n').at(-1)).toBe(expected)
})

test('an inconclusive result is not an all-clear', () => {
  const notChecked = [{ check: 'crash-loop', why: 'no permission to read pods' }]
  const text = reportText(
    { verdict: 'inconclusive', causes: [], observations: [], evidence, tooYoung: [], recentChanges: [], notChecked, checked: 2 },
    'prod',
  )
  expect(text).toMatch(/^prod: inconclusive \(2 checks\)\n\nEssential checks could not run.*crash-loop: no permission to read pods$/s)
})

test('an inconclusive result has only the advice of its own reasons', () => {
  const notChecked = ['api', 'logs'].map((check) => ({ check, why: 'throttled', remedy: 'Try again later.' }))
  const text = reportText(
    { verdict: 'inconclusive', causes: [], observations: [], evidence, tooYoung: [], recentChanges: [], notChecked, checked: 2 },
    'prod',
  )
  expect(text).toContain('not shown.\nTry again later.\n\nNot checked:')
})

test('young objects are counted below an unchanged first line', () => {
  const tooYoung = Array.from({ length: 7 }, (_, index) => ({ kind: 'Pod', namespace: 'shop', name: `web-${index}`, state: 'not ready' }))
  const lines = reportText(
    { verdict: 'healthy', causes: [], tooYoung, observations: [], evidence, recentChanges: [], notChecked: [], checked: 9 },
    'prod',
  ).split('\n')
  expect(lines.slice(0, 4)).toEqual([
    'prod: no failures found (9 checks)',
    '',
    'Too early to tell: 7 objects not healthy yet. Run the doctor again in a few minutes.',
    '  Pod shop/web-0: not ready',
  ])
  expect(lines.at(-1)).toBe('  and 2 more')
})

const skipped = Array.from({ length: 20 }, (_, at) => ({ check: `c${at}`, why: `reason ${at}` }))
const partial = { ...unhealthy, verdict: 'healthy', causes: [], notChecked: skipped, checked: 9, trafficTried: false } as const

test('what was not checked takes two lines unless the report is verbose', () => {
  expect(reportText(partial, 'prod').split('\n').slice(2)).toEqual([
    'Not checked, or only in part: c0, c1, c2, c3, c4 and 15 more. For details, run the doctor with --verbose.',
    expect.stringContaining('No traffic was tried'),
  ])
  expect(reportText(partial, 'prod', { isVerbose: true }).match(/reason/g)).toHaveLength(20)
})

test('the report recommends --probe only if the run did not have it', () => {
  expect(reportText(partial, 'prod')).toContain('With --probe')
  expect(reportText(partial, 'prod', { isProbed: true })).toMatch(/\nNo traffic was tried\.$/)
})

test('an inconclusive result shows its reason among many skipped checks', () => {
  const notChecked = [...skipped, { check: 'api', why: 'throttled', remedy: 'Wait.' }]
  expect(reportText({ ...partial, verdict: 'inconclusive', notChecked }, 'prod')).toContain(
    'Wait.\n\nNot checked:\n  api: throttled\n  and 20 more.',
  )
})
