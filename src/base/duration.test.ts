import { expect, it } from 'vitest'
import { parseDurationMs } from './duration.js'

it.each([
  ['0', 0],
  ['+0', 0],
  ['1h30m', 5_400_000],
  ['-1.5s', -1_500],
  ['1.s', 1_000],
  ['1m.5s', 60_500],
  ['1000\u00b5s', 1],
  ['1000\u03bcs', 1],
])('parses %s as %d ms', (text, ms) => {
  expect(parseDurationMs(text)).toBe(ms)
})

it.each(['', '-', '1', '00', '.s', '1d', '1 s', '1m-1s', `${'11s'.repeat(50)}x`])('rejects %j', (text) => {
  expect(parseDurationMs(text)).toBeUndefined()
})
