import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { hasLongNumber, parseJson, parseJsonBody, stringifyJson, wholeFloatsOf } from './exact-json.js'

describe('JSON with exact whole numbers', () => {
  it.each([
    ['9007199254740991', 2 ** 53 - 1],
    ['9007199254740993', 9007199254740993n],
    ['-9007199254740993', -9007199254740993n],
    ['9223372036854775807', 9223372036854775807n],
    ['-9223372036854775808', -(2n ** 63n)],
    ['9223372036854775808', 2 ** 63],
    ['12345678901234567.5', Number('12345678901234567.5')],
    ['9007199254740993e0', 2 ** 53],
    ['1e300', 1e300],
  ])('%s', (text, value) => expect(parseJson(`{"a": [1, ${text} ]}`)).toEqual({ a: [1, value] }))

  it('round-trips large integers alongside other values', () => {
    const text = String.raw`{"a":9007199254740993,"b":"\"9007199254740993\\","c":[null,true,false,-1.5,{}],"__proto__":{"x":[]}}`
    expect(stringifyJson(parseJson(text))).toBe(text)
    expect(stringifyJson({ a: 1n, b: undefined, c: [undefined] })).toBe('{"a":1,"c":[null]}')
  })

  it('matches JSON.parse and JSON.stringify for all other values', () => {
    fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const text = JSON.stringify({ value })
        fc.pre(!hasLongNumber(text))
        expect(parseJson(text)).toEqual(JSON.parse(text))
        expect(parseJsonBody(text)).toEqual(JSON.parse(text))
        expect(stringifyJson(value)).toBe(JSON.stringify(value))
        // A large integer selects the exact parser, which must read the other values the same way.
        const exact = parseJsonBody(`{"value":${JSON.stringify(value)},"n":9007199254740993}`) as { value: unknown }
        expect(exact.value).toEqual((JSON.parse(`{"value":${JSON.stringify(value)}}`) as { value: unknown }).value)
      }),
    )
  })

  it('finds a 16-digit number at any offset', () => {
    for (let before = 0; before < 40; before++) {
      const spaces = ' '.repeat(before)
      expect(hasLongNumber(`${spaces}${'1'.repeat(16)}`)).toBe(true)
      expect(hasLongNumber(`${spaces}-${'1'.repeat(16)}`)).toBe(true)
      expect(hasLongNumber(`"${'1'.repeat(before)}":${'1'.repeat(16)}`)).toBe(true)
      expect(hasLongNumber(`${spaces}${'1'.repeat(15)} ${'1'.repeat(15)}`)).toBe(false)
    }
  })

  it('does not mistake digits in a string for a number', () => {
    expect(hasLongNumber('{"a":"1735000000000000000","b":"backup-1735000000000000000","c":"v1735000000000000000"}')).toBe(false)
    expect(hasLongNumber(`"${'1'.repeat(2 ** 22)}"`)).toBe(false)
  })

  it('records whole numbers that were written as floats', () => {
    const value = parseJsonBody('{"a":{"b":[1,2.0]},"c":1e2,"d":1.5,"e":"1.0"}') as { a: { b: number[] } }
    expect([...wholeFloatsOf(value as never)]).toEqual([
      [value.a.b, [1]],
      [value, ['c']],
    ])
    expect(wholeFloatsOf({ a: 1 }).size).toBe(0)
  })

  it('rejects a number that overflows float64', () => {
    expect(() => parseJsonBody('{"a":1e999}')).toThrow(/cannot unmarshal number/)
    const digits = '9'.repeat(400)
    expect(() => parseJson(`{"a":${digits}}`)).toThrow(/cannot unmarshal number/)
  })
})

it.each([
  [String.raw`"a\ud83db"`, 'a\ufffdb'],
  [String.raw`"\uDE00\uD83D"`, '\ufffd\ufffd'],
  [String.raw`"\ud83d\ud83d\ude00"`, '\ufffd😀'],
  [String.raw`"\\ud83d\ude00"`, '\\ud83d\ufffd'],
  [String.raw`"\ud7ff"`, '\ud7ff'],
])('half of a surrogate pair in the body %s becomes U+FFFD, in keys and values', (text, read) => {
  expect(parseJsonBody(`{${text}: [${text}, 1.0]}`)).toEqual({ [read]: [read, 1] })
})
