import { expect, test } from 'vitest'
import { klogLogger } from './node/klog-logger.js'
import { escapeLine, escapeText } from './terminal-text.js'
import { VirtualClock } from './virtual-clock.js'

test('ordinary text is unchanged', () => {
  const text = 'Größe\t名前 שלום\u200f 👩\u200d💻 C:\\new "x" 100%'
  expect(escapeLine(text)).toBe(text)
  expect(escapeText(`${text}\n${text}\n`)).toBe(`${text}\n${text}\n`)
})

test('control characters become visible', () => {
  expect(escapeLine('a\u001b]52;c;eA==\u0007\r\n\u009b2J\u007f\u202e\u2066\u2028')).toBe(
    'a\\u001b]52;c;eA==\\u0007\\r\\n\\u009b2J\\u007f\\u202e\\u2066\\u2028',
  )
  expect(escapeText('a\r\nb\b')).toBe('a\\r\nb\\u0008')
})

test('escaped JSON holds the same data', () => {
  const text = Array.from({ length: 0x2100 }, (_, code) => `\\${String.fromCharCode(code)}`).join('')
  const printed = escapeText(JSON.stringify({ [text]: text }, undefined, 2))
  expect(printed.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202a-\u202e]/u)
  expect(JSON.parse(printed)).toEqual({ [text]: text })
})

test.each(['text', 'json'] as const)('a component log line in %s format holds no control character', (format) => {
  const lines: string[] = []
  const hostile = 'a\n\u001b[2J\u009b2J\u202e'
  klogLogger({ clock: new VirtualClock(), format, write: (line) => lines.push(line) }).info(hostile, { name: hostile })
  expect(lines).toEqual([expect.stringMatching(/^[ -~]+\n$/)])
  expect(lines[0]).toContain('"a\\n\\u001b[2J\\u009b2J\\u202e"')
})
