import { expect, it } from 'vitest'
import { compareInt64, parseInt64 } from './int64.js'

it('parses 64-bit integers exactly and rejects other input', () => {
  const texts = ['0', '-7', '+7', '007', '3546343826724305832', '9223372036854775807', '-9223372036854775808']
  expect(texts.map(parseInt64)).toEqual([0n, -7n, 7n, 7n, 3546343826724305832n, 2n ** 63n - 1n, -(2n ** 63n)])
  const others = ['', ' 1', '1.0', '1e3', '0x1', '+-1', '9223372036854775808', '-9223372036854775809']
  expect(others.map(parseInt64)).toEqual(others.map(() => undefined))
})

it('sorts adjacent integers that are equal as JavaScript numbers', () => {
  expect([2n ** 60n + 1n, 2n ** 60n, -1n].sort(compareInt64)).toEqual([-1n, 2n ** 60n, 2n ** 60n + 1n])
})
