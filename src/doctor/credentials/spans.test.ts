import { expect, test } from 'vitest'
import { replaceSpans, type Span } from './spans.js'

test.each<[string, Span[], string]>([
  [
    'are adjacent',
    [
      [1, 3],
      [3, 5],
    ],
    'a<bc><de>f',
  ],
  [
    'start together',
    [
      [1, 2],
      [1, 4],
      [1, 3],
    ],
    'a<bcd>ef',
  ],
  [
    'overlap',
    [
      [2, 5],
      [1, 3],
    ],
    'a<bc>f',
  ],
])('no text remains of spans that %s', (_, spans, expected) => {
  expect(replaceSpans('abcdef', spans, (part) => `<${part}>`)).toBe(expected)
})
