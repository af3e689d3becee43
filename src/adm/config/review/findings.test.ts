import { expect, it } from 'vitest'
import { changesResult, noProfiler } from '../../../component-base/ignored/ignored-settings.js'
import { Findings } from './findings.js'

const harmless = { ignored: [{ setting: 'profiling', ...noProfiler }] }
const unhonored = { ignored: [{ setting: 'limit', reason: 'it is not enforced', impact: changesResult }] } as const
const invalid = { errors: ['limit is negative'] }

function findingsOf(result: Parameters<Findings['add']>[1]): Findings {
  const findings = new Findings()
  findings.add('File', result)
  return findings
}

it('only warns about a setting that changes no result', () => {
  const warnings = [expect.stringContaining('File: profiling is not honored')]

  expect(findingsOf(harmless).acceptGiven('file', [])).toEqual(warnings)
  expect(findingsOf(harmless).acceptStored([])).toEqual(warnings)
})

it('rejects a setting that changes a result, unless the user ignores the check', () => {
  const findings = findingsOf(unhonored)
  const line = 'File: limit is not honored: it is not enforced.'

  expect(() => findings.acceptGiven('file', ['Swap'])).toThrow(line)
  expect(() => findings.acceptStored(['Swap'])).toThrow(line)
  expect(findings.acceptGiven('file', ['componentsettings'])).toEqual([line])
  expect(findings.acceptStored(['all'])).toEqual([line])
})

it('lets the user ignore an invalid setting only if a cluster has stored it', () => {
  const findings = findingsOf(invalid)

  expect(() => findings.acceptGiven('file', ['all'])).toThrow('limit is negative')
  expect(() => findings.acceptStored([])).toThrow('limit is negative')
  expect(findings.acceptStored(['ComponentSettings'])).toEqual(['File: limit is negative'])
})
