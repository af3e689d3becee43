import { expect, test } from 'vitest'
import { retried, warning, warningLine } from './warning.js'

test('a warning prints its message, but not its reason', () => {
  expect(warningLine(warning('the pull failed', retried))).toBe('Warning: the pull failed')
})

test('a name in a warning cannot add a line or control the terminal', () => {
  const line = warningLine(warning('skipped a\nb\u001b[2J', { sameAs: 'kind' }))
  expect(line).not.toContain('\n')
  expect(line).not.toContain('\u001b')
})
