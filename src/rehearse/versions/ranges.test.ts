import { expect, test } from 'vitest'
import { matchRange } from './ranges.js'

test.each([
  ['>=1.30 <1.34', 'inside'],
  ['>= 1.30.0-0, < 1.33.0-0', 'outside'],
  ['<1.33.5', 'inside'],
  ['<=v1.33.0', 'inside'],
  ['<=1.32.99', 'outside'],
  ['>1.33', 'outside'],
  ['>1.33.2', 'inside'],
  ['>=1.34', 'outside'],
  ['>=1.21.0-0', 'open'],
  ['>=1.21-0', 'open'],
  ['>=1.33', 'inside'],
  ['>=1.33.5-gke.100', 'inside'],
  ['>1', 'outside'],
  ['~> 1.33', 'inside'],
  ['>=1.21 || 1.33.x', 'inside'],
  ['1.33 ||', 'invalid'],
  ['^1.21', 'open'],
  ['>=1.21 <2.0.0', 'open'],
  ['1.x', 'open'],
  ['~1.33.1', 'inside'],
  ['1.32.x', 'outside'],
  ['1.30 - 1.33', 'inside'],
  ['1.30 - 1.32', 'outside'],
  ['1.31.x || 1.33.x', 'inside'],
  ['!=1.33', 'invalid'],
  ['1.33 || latest', 'invalid'],
  ['', 'invalid'],
  [`${' '.repeat(200)}1.33`, 'invalid'],
])('v1.33 and the range "%s"', (range, match) => {
  expect(matchRange(range, 33)).toBe(match)
})
