import { expect, it } from 'vitest'
import { customPrinter } from './custom.js'

it('converts a value to the column type as Go does', () => {
  const cell = (type: string, value: unknown) => {
    const { print } = customPrinter([{ name: 'a', type, jsonPath: '.spec' }])
    return print({ metadata: { name: 'x' }, spec: value } as never)[1]
  }
  expect([cell('string', 1e-7), cell('string', 0.5), cell('string', true)]).toEqual(['1e-07', '0.5', 'true'])
  expect([cell('integer', 2.7), cell('integer', 1e21), cell('integer', '5')]).toEqual([2, -(2n ** 63n), null])
  expect(cell('number', 2n ** 53n + 1n)).toBe(2 ** 53)
  expect([cell('date', '2020-01-01'), cell('date', '12'), cell('date', '')]).toEqual(['<invalid>', '<invalid>', '<unknown>'])
})
