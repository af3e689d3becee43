import { expect, test } from 'vitest'
import { Replacer } from './replacer.js'

const isPublic = (word) => /^(?:my-|)Xy12Zq89(?:-db|\.svc|)$/.test(word) || word.includes(' ')
const replace = (replacements, text) => new Replacer(replacements, isPublic).replace(text)

test.each([
  [' otter\n', 'an otter', 'an *'],
  ['otter', 'an otte', 'an otte'],
  ['one \n\n  two', 'one two', '*'],
  ['one\ntwo', 'one two', '*'],
  ['a"b\\c', 'a\\"b\\\\c', '*'],
  ['a b&c', 'a+b%26c a%20b%26c', '* *'],
  ['a%26bc', 'a&bc', '*'],
])('%j turns %j into %j', (secret, text, expected) => {
  expect(replace([[secret, '*']], text)).toBe(expected)
})

test.each([
  ['otter', 'hotter otters otter2 sea-otter sea.otter otter_x', false],
  ['otter', '(otter) -otter otter- otter. otter--x x--otter', true],
  ['otter', '\\notter %20otter', true],
  ['otter', '\\nhotter %20hotter', false],
  ['swordfishes', 'myswordfishes', false],
  ['Xy12Zq8', 'aXy12Zq8', false],
  ['Xy12Zq89', 'Xy12Zq89 aXy12Zq89 Xy12Zq89a a-my-Xy12Zq89 Xy12Zq89-db2', true],
  ['Xy12Zq89', 'my-Xy12Zq89 Xy12Zq89-db Xy12Zq89.svc.', false],
  ['!otter!', 'a!otter!a', true],
  ['-otter-', 'a-otter- -otter-a', false],
])('%s in each word of %j is hidden: %s', (secret, text, isHidden) => {
  expect(replace([[secret, '*']], text)).toBe(isHidden ? text.replaceAll(secret, '*') : text)
})

test('a phrase is no part of a public word', () => {
  expect(replace([['Xy12 Zq89', '*']], 'aXy12 Zq89')).toBe('a*')
})

test.each([[['otter', 'otter pup']], [['otter pup', 'otter']]])('the longest of %j is replaced', (secrets) => {
  const replacements = secrets.map((secret) => [secret, String(secret.length)])
  expect(replace(replacements, 'otter pup, otter cub')).toBe('9, 5 cub')
})

test.each([
  ['run abcd ... x', 'run 12 ... x'],
  ['run abcdef ... x', 'run 123 ... x'],
  ['run abcd, x', 'run abcd, x'],
  ['x ... ijklmno', 'x ... 5678'],
  ['x ... ijklmno y', 'x ... 5678 y'],
  ['x ... ijklmn y', 'x ... ijklmn y'],
  ['x .. ijklmno', 'x .. ijklmno'],
  ['x ... qrstuvwxyz', 'x ... BCD'],
])('the shortened text %j becomes %j', (text, expected) => {
  const replacements = [
    ['abcdef ghijklmno', '12345678'],
    ['--------------qrst', 'E'],
    ['qrst qrstuvwxyz', 'ABCD'],
  ]
  expect(replace(replacements, text)).toBe(expected)
})
