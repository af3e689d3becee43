import { expect, it } from 'vitest'
import { changesResult, tuning } from '../../component-base/ignored/ignored-settings.js'
import { tolerate } from './ignored-warning.js'

const harmless = { field: 'a', reason: 'it is slow', impact: tuning }
const restriction = { field: 'b', reason: 'it is missing', impact: changesResult } as const

it('continues without a setting that changes no result', () => {
  expect(tolerate([harmless], {})).toEqual([harmless])
})

it('rejects only the settings that change a result', () => {
  expect(() => tolerate([harmless, restriction], {})).toThrow(/result:\n {2}b: it is missing\.$/)
})

it.each([
  [{ bestEffort: true }, '--best-effort'],
  [{ permissive: true }, '--permissive'],
] as const)('continues without them with %j', (flags, chosenWith) => {
  expect(tolerate([restriction], flags)).toEqual([{ ...restriction, impact: { chosenWith } }])
})
