/** Every malicious expression must be rejected or finish in bounded time and memory. */
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { kubernetesEnvironment, perCallCostLimit } from './kubernetes/environment.js'
import { dynamicValue } from './kubernetes/json-values.js'
import { jsonOf } from './kubernetes/mutation.js'
import { dynType } from './types.js'
import { CelError, type CelValue } from './values.js'

const environment = kubernetesEnvironment().extend({ variables: { x: dynType } })
const list = Array.from({ length: 20_000 }, (_, i) => i)
const text = 'a'.repeat(200_000)

function run(source: string, x: unknown = null): unknown {
  const compiled = environment.compile(source)
  return 'program' in compiled ? compiled.program.evaluate({ x: dynamicValue(x) }, perCallCostLimit).value : 'refused'
}

describe('hostile expressions', () => {
  it.each([
    ['depth of parentheses', '('.repeat(10_000)],
    ['depth of lists', '['.repeat(300) + ']'.repeat(300)],
    ['depth of signs', `${'-'.repeat(9_999)}x`],
    ['depth of negations', `${'!'.repeat(9_999)}x`],
    ['depth of selections', `x${'.a'.repeat(5_000)}`],
    ['depth of sums', `1${'+1'.repeat(5_000)}`],
    ['depth of choices', 'x?1:'.repeat(5_000)],
    ['size', 'x'.repeat(200_000)],
    ['a pattern that repeats too often', "'a'.matches('(a{1000}){1000}')"],
  ])('are rejected for excessive %s', (_, source) => {
    const outcome = run(source)
    expect(outcome === 'refused' || outcome instanceof CelError).toBe(true)
  })

  it('may be long if they are not deep', () => expect(run(`true${' && true'.repeat(2_000)}`)).toBe(true))

  it.each([
    ['patterns that backtrack elsewhere', "x.matches('^(a+)+$')", text],
    ['loops in loops', 'x.all(a, x.all(b, x.all(c, a + b + c >= 0)))', list],
    ['every element against every other', 'sets.equivalent(x, x)', list],
    ['doubled lists', `${'x + '.repeat(200)}x == []`, list],
    ['a replacement of nothing by everything', "x.replace('', x).size() > 0", text],
    ['ever longer texts', "x.replace('a', x).replace('a', x).size() > 0", text],
    ['errors without end', 'x.all(a, x.exists(b, 1 / 0 > 0 || false) || true)', list],
    ['ranges of ranges', 'lists.range(1000000).map(a, lists.range(1000000)).size() > 0', null],
  ])('with %s return a value or stop at the cost limit', (_, source, x) => {
    const value = run(source, x)
    expect(typeof value === 'boolean' || value instanceof CelError).toBe(true)
  })

  it("cannot access JavaScript's prototype properties", () => {
    for (const name of ['__proto__', 'constructor', 'toString', 'hasOwnProperty']) {
      expect(run(`has(x.${name})`, { a: 1 })).toBe(false)
      expect(run(`x['${name}']`, { a: 1 })).toBeInstanceOf(CelError)
      expect(run(`${name}`, {})).toBe('refused')
      expect(run(`x.${name}()`, {})).toBe('refused')
    }
  })

  it('with arbitrary characters neither crash nor hang', () => {
    const token = fc.constantFrom(
      ...'x 1 0u 1.5 "a" b"c" r"\\d" true null in . ? : ( ) [ ] { } , + - * / % ! && || < <= == != ?. [? has all map y // \n'.split(' '),
    )
    fc.assert(
      fc.property(fc.array(token, { maxLength: 40 }), (tokens) => void run(tokens.join(' '), { a: [1] })),
      { numRuns: 500 },
    )
    // This includes lone surrogates. fast-check's own Unicode strings take a second to initialize.
    fc.assert(
      fc.property(fc.uint16Array({ maxLength: 60 }), (codes) => void run(String.fromCharCode(...codes))),
      { numRuns: 300 },
    )
  })
})

it('a result that expands exponentially is not converted to JSON', () => {
  const doubled = run(`dyn([1])${'.map(a, dyn([a, a]))'.repeat(22)}`) as CelValue
  expect(() => jsonOf(doubled)).toThrow('the result has more than 2000000 values')
})
