import { isDeepStrictEqual } from 'node:util'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseDocument, stringify, type ToStringOptions } from 'yaml'
import type { JsonValue } from '../../object.js'
import { readYaml } from './read-yaml.js'

const read = (text: string) => readYaml(text, [])

describe('YAML as Kubernetes reads it', () => {
  it.each<[string, unknown]>([
    ['a: yes\nb: off\nc: "yes"\nd: y', { a: true, b: false, c: 'yes', d: true }],
    ['a: 0644\nb: 0x10\nc: 1_000\nd: 0b11\ne: -0o17\nf: 08', { a: 420, b: 16, c: 1000, d: 3, e: -15, f: 8 }],
    ['a: 2001-12-14\nb: 12:30:45\nc: 2001-12-14T21:59:43Z', { a: '2001-12-14', b: '12:30:45', c: '2001-12-14T21:59:43Z' }],
    ['a: 1.5\nb: 1e3\nc: .5\nd: 1.2.3\ne: .\nf: 1Gi\ng: -a', { a: 1.5, b: 1000, c: 0.5, d: '1.2.3', e: '.', f: '1Gi', g: '-a' }],
    ['a: 9007199254740993\nb: 18446744073709551616', { a: 9007199254740993n, b: 2 ** 64 }],
    ['a: 123e4567', { a: '123e4567' }],
    ['a: ~\nb:\nc: null', { a: null, b: null, c: null }],
    ['1: a\ntrue: b\n1.5: c', { 1: 'a', true: 'b', 1.5: 'c' }],
    ['a: !!str 12\nb: !!int "12"\nc: !!binary aGk=\nd: !own 12\ne: !!float 1', { a: '12', b: 12, c: 'hi', d: '12', e: 1 }],
  ])('scalars: %j', (text, value) => expect(read(text)).toEqual(value))

  it.each<[string, unknown]>([
    ['---\n# first\na: 1\n---\na: 2', { a: 1 }],
    ['%YAML 1.1\n---\na: 1\n...\nnonsense: [', { a: 1 }],
    ['a:\n- b: 1\n  c: 2\n- - d\n  - e\nf:\n  - g', { a: [{ b: 1, c: 2 }, ['d', 'e']], f: ['g'] }],
    ['a: {b: [1, 2,], "c":3, d}\ne: [f: 1, {}, []]', { a: { b: [1, 2], c: 3, d: null }, e: [{ f: 1 }, {}, []] }],
    ['{"a":\n\t"b",\n\t"c": [\n]}', { a: 'b', c: [] }],
    ['? a\n: b\n? c', { a: 'b', c: null }],
    ['a: b # c\nd: e#f\n# g\nh: "i"#j', { a: 'b', d: 'e#f', h: 'i' }],
    ['a: http://b:80/?c=d,e\nf: [http://g]', { a: 'http://b:80/?c=d,e', f: ['http://g'] }],
    ['a: b\r\nc: d\r\n', { a: 'b', c: 'd' }],
    ['', null],
  ])('collections: %j', (text, value) => expect(read(text)).toEqual(value))

  it.each<[string, unknown]>([
    ['a: |\n  b\n   c\n\n  d\n\ne: >-\n  f\n  g\n\n  h\n    i\n', { a: 'b\n c\n\nd\n', e: 'f g\nh\n  i' }],
    ['a: |+\n  b\n\nc: |2-\n    d\ne: >\n\n  f', { a: 'b\n\n', c: '  d', e: '\nf' }],
    ['a: b\n  c\n\n  d\ne: f', { a: 'b c\nd', e: 'f' }],
    ["a: \"b\n  c\\\n  d\\ \n\n  e\"\nf: 'g''h\n\n  i'", { a: 'b cd \ne', f: "g'h\ni" }],
    ['a: "\\x41\\u00e9\\U0001F600\\n\\/"', { a: 'Aé😀\n/' }],
    ['- |\n a\n- |\n b\n', ['a\n', 'b\n']],
  ])('strings: %j', (text, value) => expect(read(text)).toEqual(value))

  it.each<[string, unknown]>([
    ['a: &x {k: v}\nb: {<<: *x, l: w}\nc: *x', { a: { k: 'v' }, b: { k: 'v', l: 'w' }, c: { k: 'v' } }],
    ['a: &x\n  k: v\nb:\n  k: w\n  <<: [*x, {k: u, m: o}]', { a: { k: 'v' }, b: { k: 'w', m: 'o' } }],
    ['&x a: 1\nb: *x\n*x : 2\n"<<": 3', { a: 2, b: 'a', '<<': 3 }],
    ['a: &x\n- b\nc: &y\nd: *y', { a: ['b'], c: null, d: null }],
  ])('anchors: %j', (text, value) => expect(read(text)).toEqual(value))

  it('reports duplicate keys and keeps the last, but allows overriding a merged key', () => {
    const twice: string[] = []
    expect(readYaml('a: 1\nb: {<<: {c: 1}, c: 2}\na: 2', twice)).toEqual({ a: 2, b: { c: 2 } })
    expect(twice).toEqual(['line 3: key "a" already set in map'])
  })

  it.each<[string, RegExp]>([
    ['a: b: c', /^yaml: line 1: mapping values are not allowed in this context$/],
    ['a: 1\n  b: 2', /line 2: mapping values/],
    ['a: "1"\n  b: 2', /line 2: did not find expected key/],
    ['a:\n\tb: 1', /line 2: found character that cannot start any token/],
    ['a: [1, 2', /did not find expected ',' or '\]'/],
    ['a: "b', /found unexpected end of stream/],
    ['a: "\\q"', /unknown escape character/],
    ['a: @b', /cannot start any token/],
    ['a: - b', /block sequence entries are not allowed/],
    ['a: *b', /unknown anchor 'b' referenced/],
    ['{a: b}: c', /unsupported map key/],
    ['a\nb: c', /line 2/],
    ['- a\nb', /document start/],
    ['a: !!int b', /cannot decode/],
    ['a: \0', /control characters/],
    ['a: [[1] [2]]', /did not find expected ',' or '\]'/],
    ['a: [1,, 2]', /did not find expected node content/],
    ['%a: 1\nb: 2', /document start/],
  ])('rejects %j with its line number', (text, why) => expect(() => read(text)).toThrow(why))

  it('counts the depth that aliases add', () => {
    const nested = (inner: string) => `${'['.repeat(300)}${inner}${']'.repeat(300)}`
    expect(() => read(`a: &x ${nested('')}\nb: ${nested('*x')}`)).toThrow(/exceeded max depth/)
  })

  it('reads the output of the yaml library correctly', () => {
    const text = fc.oneof(
      fc.string({ unit: fc.constantFrom(...'ab \n\t:#-?[]{},&*!|>\'"%@`\\01.e~é'.split('')), maxLength: 12 }),
      fc.string(),
    )
    const value = fc.letrec<{ value: JsonValue }>((tie) => ({
      value: fc.oneof(
        { maxDepth: 4 },
        text,
        fc.constantFrom<JsonValue>(null, true, false, 0, -1, 1.5, 1e21, 'yes', '0644', '2001-01-01', '__proto__'),
        fc.array(tie('value'), { maxLength: 4 }),
        fc.dictionary(text, tie('value'), { maxKeys: 4, noNullPrototype: true }) as fc.Arbitrary<JsonValue>,
      ),
    })).value
    const options: fc.Arbitrary<ToStringOptions> = fc.record({
      indent: fc.integer({ min: 1, max: 4 }),
      indentSeq: fc.boolean(),
      lineWidth: fc.constantFrom(0, 20, 80),
      collectionStyle: fc.constantFrom('any' as const, 'flow' as const),
      defaultStringType: fc.constantFrom('PLAIN' as const, 'QUOTE_DOUBLE' as const, 'QUOTE_SINGLE' as const),
    })
    fc.assert(
      fc.property(value, options, (given, how) => {
        const written = stringify({ given }, { version: '1.1', ...how })
        // Skip cases that the library cannot round-trip, such as a block that starts with a space or a line that ends in a colon.
        const again = parseDocument(written, { version: '1.1' })
        fc.pre(again.errors.length === 0 && isDeepStrictEqual(again.toJS(), { given }))
        expect(read(written)).toEqual({ given })
      }),
      { seed: 1, numRuns: 300 },
    )
  })
})
