import { expect, test } from 'vitest'
import { looksRandom } from './randomness.js'
import { hexDigits, lowercase, random } from '../redaction/testdata/made-up.js'

test.each([
  ['letters and digits', (seed: number) => random(16, undefined, seed)],
  ['hexadecimal digits', (seed: number) => random(16, hexDigits, seed)],
  ['lowercase letters', (seed: number) => random(16, lowercase, seed)],
  ['capitals', (seed: number) => random(16, lowercase, seed).toUpperCase()],
])('nine of ten strings of 16 %s look random', (_, generate) => {
  expect(Array.from({ length: 1000 }, (_, seed) => generate(seed)).filter(looksRandom).length).toBeGreaterThan(900)
})

test.each([
  'elasticsearch',
  'Warehousing',
  'SUBSCRIPTIONS',
  'PostgreSQL95Dialect',
  'utf8mb4',
  'deadbeef',
  'x2a4',
  'X2A4',
  'MyAppData',
  'AWSKeyId',
  'ec2user',
  'pgbouncer1234567',
  'catalog20240101',
  '20240101Backup',
])('%s does not look random', (word) => {
  expect(looksRandom(word)).toBe(false)
})

test.each(['xKqPmZb', 'ab1cd2e', 'AB1CD2E', 'aBC1d', 'ABcDE1', 'abcdef12', 'xkqzvbnrtw', 'shop/x9Kq2mZ'])('%s looks random', (word) => {
  expect(looksRandom(word)).toBe(true)
})
