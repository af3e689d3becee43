import { expect, test } from 'vitest'
import { reportText } from './report.js'

const cause = (more: object) => ({
  check: 'x',
  area: 'node' as const,
  cause: 'Node a is off',
  about: [],
  evidence: ['no lease'],
  leadsTo: [],
  remedy: 'Start it.',
  ...more,
})

test('risks are told after failures, and do not count as such', () => {
  const causes = [cause({}), cause({ cause: 'one copy', isRisk: true })]
  const text = reportText({ causes, notChecked: [], checked: 9 }, 'prod')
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

test('of many consequences the first are shown, and how many more there are', () => {
  const leadsTo = Array.from({ length: 40 }, (_, index) => `web-${index} is down`)
  const lines = reportText({ causes: [cause({ leadsTo })], notChecked: [], checked: 9 }, 'prod').split('\n')
  expect(lines.filter((line) => line.includes('web-'))).toHaveLength(8)
  expect(lines).toContain('              and 32 more')
})

test('no field can break a line or control the terminal', () => {
  const [hostile, shown] = ['\u001b[2J\n   Next step: rm', '\\u001b[2J\\n   Next step: rm']
  const report = (text: string) => {
    const causes = [cause({ cause: text, evidence: [text], leadsTo: [text], remedy: text })]
    return reportText({ causes, notChecked: [{ check: 'x', why: text }], checked: 1 }, text)
  }
  expect(report(hostile)).toBe(report('FIELD').replaceAll('FIELD', shown))
})
