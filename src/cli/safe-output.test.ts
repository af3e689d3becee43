import { expect, test } from 'vitest'
import { StatusError } from '../api/status.js'
import { QuorateError } from '../base/errors.js'
import { errorText } from './safe-output.js'

test("a server's message stays on one line inside an error that has several", () => {
  const cause = new StatusError({
    apiVersion: 'v1',
    kind: 'Status',
    status: 'Failure',
    code: 403,
    reason: 'Forbidden',
    message: 'no\nRun: x',
  })
  expect(errorText(cause)).toBe('no\\nRun: x')
  expect(errorText(new QuorateError('Failed', `two steps failed:\n  ${cause.message}`, { cause }))).toBe('two steps failed:\n  no\\nRun: x')
})
