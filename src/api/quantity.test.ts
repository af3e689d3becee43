import { describe, expect, it } from 'vitest'
import { canonicalQuantity, isQuantity, quantityMilliValue, quantityValue } from './quantity.js'

describe('canonicalQuantity', () => {
  it.each([
    ['0.5', '500m'],
    ['1024Mi', '1Gi'],
    ['1.5Gi', '1536Mi'],
    ['1000m', '1'],
    ['100m', '100m'],
    ['1e3', '1e3'],
    ['1000', '1k'],
    ['0', '0'],
    ['1.0', '1'],
    ['512', '512'],
    ['2048Ki', '2Mi'],
    ['0.1m', '100u'],
    ['-1.5', '-1500m'],
    [' 5 ', '5'],
    // Upstream keeps the original spelling if it cannot be shortened.
    ['1.125', '1.125'],
    ['0.125', '125m'],
    ['1.25', '1250m'],
    ['1.000', '1'],
    ['1E3', '1E3'],
    ['1e2', '100'],
    ['+5Mi', '+5Mi'],
    ['+8Mi', '8Mi'],
    ['007', '007'],
    ['1.5G', '1500M'],
    ['1.500G', '1.500G'],
    ['25Pi', '25Pi'],
    // Only binary suffixes are capped.
    ['7Ei', '7Ei'],
    ['8Ei', '9223372036854775807'],
    ['-9000Pi', '-9223372036854775807'],
    ['10E', '10E'],
    // No decimal suffix is larger than E.
    ['1000E', '1e21'],
    ['1e22', '10e21'],
    // Only 29 significant digits are kept.
    ['12345678901234567890123456789', '12345678901234567890123456789'],
    ['123456789012345678901234567890123', '123456789012345678901234567900k'],
  ])('%s → %s', (text, canonical) => expect(canonicalQuantity(text)).toBe(canonical))

  it.each(['', 'abc', '1 Gi', '1GiB', '--1', '1.2.3'])('rejects %j', (text) => {
    expect(isQuantity(text)).toBe(false)
    expect(() => canonicalQuantity(text)).toThrow()
  })
})

it('gives whole numbers and thousandths, rounded up', () => {
  expect(quantityValue('1500m')).toBe(2)
  expect(quantityValue('1Gi')).toBe(1073741824)
  expect(quantityMilliValue('0.25')).toBe(250)
  expect(quantityMilliValue('1u')).toBe(1)
  expect(quantityValue(undefined)).toBe(0)
})

it('rejects thousands of digits, and reads back the canonical form of the largest quantity', () => {
  expect(isQuantity('7'.repeat(2001))).toBe(false)
  expect(isQuantity(`0.${'7'.repeat(5000)}`)).toBe(false)
  expect(isQuantity(canonicalQuantity(`${'7'.repeat(1001)}e999`))).toBe(true)
  expect(isQuantity(canonicalQuantity('1000e999'))).toBe(true)
  expect(isQuantity('1e9999')).toBe(false)
})
