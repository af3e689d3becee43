import { expect, it } from 'vitest'
import { changesResult, tuning } from '../../component-base/ignored/ignored-settings.js'
import { tolerate } from './ignored-warning.js'

const harmless = { field: 'a', reason: 'it is slow', impact: tuning }
const restriction = { field: 'b', reason: 'it is missing', impact: changesResult } as const

it('continues without a setting that changes no result', () => {
  expect(tolerate([harmless], {}, {})).toEqual([harmless])
})

it.each([{}, { QUORATE_ALLOW_UNSUPPORTED: 'false' }])('rejects only the settings that change a result with %j', (env) => {
  expect(() => tolerate([harmless, restriction], {}, env)).toThrow(/result:\n {2}b: it is missing\.$/)
})

it.each([
  [{ allowUnsupported: true }, {}, '--allow-unsupported'],
  [{ permissive: true }, {}, '--permissive'],
  [{}, { QUORATE_ALLOW_UNSUPPORTED: 'true' }, 'QUORATE_ALLOW_UNSUPPORTED'],
] as const)('continues without them with %j and %j', (flags, env, chosenWith) => {
  expect(tolerate([restriction], flags, env)).toEqual([{ ...restriction, impact: { chosenWith } }])
})
