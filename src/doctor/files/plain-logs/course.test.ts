import { expect, test } from 'vitest'
import { courseOf, isPassing } from './course.js'

/** Lines at the given seconds after a start. */
const at = (text, ...seconds) => seconds.map((second) => ({ text, ms: 1_000_000 + second * 1_000 }))
const untimed = (lines) => lines.map(({ text }) => ({ text, ms: 0 }))
const [error, warning, routine] = ['ERROR no oven', 'WARN no oven', 'INFO baked a loaf']
const occurrencesIn = (log) => log.filter(({ text }) => text.endsWith('no oven'))

test.each([
  ['warnings among routine lines', [at(routine, 0), at(warning, 1, 3.9)], true],
  ['warnings alone', [at(warning, 1, 2)], false],
  ['information that is the error itself', [at('INFO no oven', 1, 2)], false],
  ['warnings next to a shutdown', [at('INFO shutting down', 0), at(warning, 1)], false],
  ['warnings for three seconds', [at(routine, 0), at(warning, 1, 4)], false],
  ['ten warnings', [at(routine, 0), at(warning, ...Array(10).fill(1))], false],
  ['two errors before a routine line', [at(error, 1, 2), at(routine, 3)], true],
  ['three errors before a routine line', [at(error, 1, 2, 3), at(routine, 4)], false],
  ['a warning and an error after a routine line', [at(routine, 0), at(warning, 1), at(error, 2)], false],
])('whether it is a short wait: %s', (_, parts, expected) => {
  const log = parts.flat()

  expect(isPassing(log, occurrencesIn(log))).toBe(expected)
})

test.each([
  ['three later lines', [at(error, 0), at('Baked', 4, 5, 6)], 'logged'],
  ['two later lines', [at(error, 0), at('Baked', 4, 5)], 'failing'],
  ['lines of the same attempt', [at(error, 0), at('Baked', 3, 4, 5)], 'failing'],
  ['lines whose times are out of order', [at('Baked', 4, 5, 6), at(error, 0)], 'failing'],
  ['later lines, if the error has no time', [untimed(at(error, 0)), at('Baked', 4, 5, 6)], 'failing'],
  ['later lines with another error', [at(error, 0), at('Baked', 4, 5), at('Baking failed', 6)], 'failing'],
  ['later lines with a shutdown', [at(error, 0), at('Baked', 4, 5), at('Closing the shop', 6)], 'failing'],
])('the course of a lasting error in output without levels, with %s', (_, parts, expected) => {
  const log = parts.flat()

  expect(courseOf(log, occurrencesIn(log), 'lasting')).toBe(expected)
})

test.each([
  [40, 'failing'],
  [41, 'logged'],
])('ten errors and %i more lines are %s', (count, expected) => {
  const log = untimed([...at(error, ...Array(10).fill(0)), ...at('Baked', ...Array(count).fill(0))])

  expect(courseOf(log, occurrencesIn(log), 'passing')).toBe(expected)
})
