import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { StatusError } from '../status.js'
import { parseFieldSelector } from './field.js'
import { labelSelectorOf, parseLabelSelector } from './label.js'

describe('label selector text', () => {
  const web = { app: 'web', empty: '', tier: 'front', 'example.com/size': '12' }
  it.each([
    ['app=web', true],
    ['app==web,tier!=back', true],
    ['app in (api, web),tier', true],
    ['!legacy', true],
    ['app notin (web)', false],
    ['missing notin (x)', true],
    // An empty set is the set of the empty value.
    ['app in ()', false],
    ['empty in ()', true],
    ['example.com/size>11', true],
    ['example.com/size < 12', false],
    ['app=', false],
    ['app in ()', false],
    ['app notin (,web)', false],
    ['constructor', false],
    ['', true],
  ])('%s matches: %s', (text, matches) => {
    expect(parseLabelSelector(text).matches(web)).toBe(matches)
  })

  it.each(['app in web', 'app=(x)', 'a b', '=x', 'app in (x', '-bad-=x', 'a>x', 'app@x'])('rejects %s with BadRequest', (text) => {
    expect(() => parseLabelSelector(text)).toThrow(StatusError)
  })

  it('gives equal selectors one spelling', () => {
    expect(parseLabelSelector('b in (y,x), a==1').text).toBe(parseLabelSelector('a=1,b in (x,y)').text)
  })
})

describe('LabelSelector object', () => {
  it('selects nothing when absent and everything when empty', () => {
    expect(labelSelectorOf(undefined).matches({})).toBe(false)
    expect(labelSelectorOf({}).matches({ a: 'b' })).toBe(true)
  })

  it('needs every label and every expression', () => {
    const selector = labelSelectorOf({
      matchLabels: { a: '1' },
      matchExpressions: [
        { key: 'b', operator: 'In', values: ['x', 'y'] },
        { key: 'c', operator: 'DoesNotExist' },
      ],
    })
    expect(selector.matches({ a: '1', b: 'y' })).toBe(true)
    expect(selector.matches({ a: '1', b: 'y', c: '' })).toBe(false)
    expect(selector.matches({ a: '1' })).toBe(false)
  })
})

describe('any selector', () => {
  const part = fc.constantFrom(...'a b/c in notin exists = == != ! > < , ( ) 1 -5 @ \\ \\, __proto__ constructor'.split(' '), ' ', '')
  const text = fc.oneof(
    fc.array(part, { maxLength: 12 }).map((parts) => parts.join('')),
    fc.string({ maxLength: 30 }),
  )
  const unlessRejected = <T>(run: () => T): T | undefined => {
    try {
      return run()
    } catch (error) {
      if (error instanceof StatusError && error.code === 400) return undefined
      throw error
    }
  }
  const labels = fc.dictionary(fc.constantFrom('a', 'b/c', '__proto__', 'constructor'), fc.constantFrom('', 'a', '1', '7'))

  it('on labels is either rejected or equivalent to its canonical form', () =>
    fc.assert(
      fc.property(text, labels, (source, of) => {
        const selector = unlessRejected(() => parseLabelSelector(source))
        if (!selector) return
        const again = parseLabelSelector(selector.text)
        expect(again.text).toBe(selector.text)
        expect(again.matches(of)).toBe(selector.matches(of))
      }),
      { numRuns: 1_000 },
    ))
  it('on fields is either parsed or rejected', () =>
    fc.assert(
      fc.property(text, (source) => void unlessRejected(() => parseFieldSelector(source))),
      { numRuns: 500 },
    ))
  it('with an unknown operator selects nothing', () =>
    expect(labelSelectorOf({ matchExpressions: [{ key: 'a', operator: 'constructor' }] }).matches({ a: '' })).toBe(false))
  it('may be as long as a request', () => {
    const keys = Array.from({ length: 50_000 }, (_, i) => `k${i}`)
    expect(parseLabelSelector(keys.join()).requirements).toHaveLength(keys.length)
    expect(parseFieldSelector(keys.map((key) => `${key}=x`).join())).toHaveLength(keys.length)
    expect(unlessRejected(() => parseLabelSelector(`a${' '.repeat(500_000)}@`))).toBeUndefined()
  })
})

describe('field selector text', () => {
  it('reads equality, inequality and escapes', () => {
    expect(parseFieldSelector('spec.nodeName=a\\,b,status.phase!=Running')).toEqual([
      { field: 'spec.nodeName', value: 'a,b', equal: true },
      { field: 'status.phase', value: 'Running', equal: false },
    ])
  })
  it('ignores empty terms', () => expect(parseFieldSelector('=,,a=,!=')).toEqual([{ field: 'a', value: '', equal: true }]))
  it.each(['spec.nodeName', 'a=\\x'])('rejects %s', (text) => {
    expect(() => parseFieldSelector(text)).toThrow(StatusError)
  })
})
