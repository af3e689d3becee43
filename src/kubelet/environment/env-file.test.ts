import { expect, it } from 'vitest'
import { envFileValue } from './env-file.js'

it.each([
  ["A='one' # note\nA='two'\n", 'one'],
  ["B='one'\r\nA='two'\r\n", 'two'],
  ["# names\n\n  A='two\n# lines'\t\nC=bare\n", 'two\n# lines'],
  ["B='x\nA='\nA='$real'", '$real'],
  ["A=''", ''],
  ['A= # note', ''],
  ["B='one'", undefined],
])('reads A from %j', (text, value) => {
  expect(envFileValue(text, 'A')).toBe(value)
})

it.each([
  ["A='one'#suffix", 'line 1: unexpected content after closing quote'],
  ["A='one\n' two", 'line 2: unexpected content after closing quote'],
  ["A= 'one'", 'line 1: expected a single quote'],
  ['A=', 'line 1: expected a single quote'],
  ["\nB=bare\nA='one'", 'line 2: expected a single quote'],
  ["A ='one'", 'line 1: expected a name'],
  ["='one'", 'line 1: expected a name'],
  ['word', 'line 1: expected a name'],
  ["A='one\ntwo", 'line 1: unclosed single quote'],
])('rejects %j', (text, message) => {
  expect(() => envFileValue(text, 'A')).toThrow(`couldn't parse env file: ${message}`)
})
