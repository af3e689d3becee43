import { describe, expect, it } from 'vitest'
import { checkedFormat, stringFormats } from './formats.js'

describe('formats of strings', () => {
  it.each([
    ['email', 'a.b@example.com', true],
    ['email', ' Some One <a@example.com> ', true],
    ['email', '<a@b> c', false],
    ['email', 'a@b@c', false],
    ['duration', '1h30m', true],
    ['duration', '15 minutes', true],
    ['duration', '15 parsecs', false],
  ])('%s: %s is valid: %s', (format, text, isOne) => expect(stringFormats[format]?.(text)).toBe(isOne))

  it('an unknown type has no format', () => expect(checkedFormat({ type: 'constructor', format: 'int32' })).toBeUndefined())

  /** A quadratic check would take ten billion steps, so the test would time out. */
  it.each(Object.keys(stringFormats))('%s is checked in linear time', (format) => {
    for (const part of ['a', '1', ' ', 'a.', 'a-', '1.', '1h', '"', 'a\\', 'a@', '<', ':', '/', '%41', 'QUFB'])
      for (const [head, tail] of [
        ['', ''],
        ['', '\n!'],
        ['"', '<a@b'],
      ])
        stringFormats[format]?.(head + part.repeat(100_000) + tail)
  })
})
