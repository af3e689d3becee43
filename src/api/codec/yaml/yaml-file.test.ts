import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parse, stringify } from 'yaml'
import { QuorateError } from '../../../base/errors.js'
import { parseYamlDocuments, parseYamlFile, yamlFileMaxBytes } from './yaml-file.js'

describe('YAML files', () => {
  it('follow the rules of Kubernetes', () => {
    expect(parseYamlFile('a: 0400\nb: yes\n<<: {c: 1}', 'f')).toEqual({ a: 256, b: true, c: 1 })
  })

  it.each(['a: 1\n---\n', '---\n---\na: 1\n...\n', '# c\n---\na: 1\n--- # c\n...\n---', '\ufeff{"a": 1}\r', '%YAML 1.1\n---\na: 1'])(
    'ignore the empty documents of %j',
    (text) => {
      expect(parseYamlFile(text, 'f')).toEqual({ a: 1 })
      expect(parseYamlFile(Buffer.from(text, 'utf16le'), 'f')).toEqual({ a: 1 })
    },
  )

  it('may have several documents', () => {
    expect(parseYamlDocuments('a: 1\n---\n---\n- b\n...\nc', 'f')).toEqual([{ a: 1 }, ['b'], 'c'])
    expect(parseYamlDocuments('# nothing', 'f')).toEqual([])
  })

  it.each([
    ['a: 1\n---\nb: 2', 'f: line 2: found a second document'],
    ['a: 1\n---\nb: c: d', 'f: line 3: mapping values are not allowed'],
    ['a: 1\na: 2', 'f: line 2: key "a" already set in map'],
    ['a: 1\nb: .inf', 'f: line 2: unsupported value'],
    ['a: 1\nb: \x1b', 'f: line 2: control characters'],
    ['a: &x 1\n---\nb: *x', "f: line 3: unknown anchor 'x'"],
    ['a:\n\tb: 1', 'f: line 2: found character that cannot start any token (the line is indented with a tab'],
    ['a:\n\u00a0\u00a0b: 1', 'f: line 2: found character that cannot start any token (this line or the one before has a no-break space'],
    ['{\n// comment\n"a": 1}', 'f: line 3: mapping values are not allowed'],
    ['{"a": 1,\n"a": 2}', 'f: line 2: key "a" already set in map'],
  ])('%j is rejected with file, line and cause', (text, message) => expect(() => parseYamlFile(text, 'f')).toThrow(message))

  it('may be no larger than the limit', () => {
    expect(() => parseYamlFile('#'.repeat(yamlFileMaxBytes + 1), 'f')).toThrow('f: the file is larger than 10 MiB')
  })

  it('may have Latin-1 in a comment, but not in a string that looks like one', () => {
    expect(parseYamlFile(Buffer.from('a: 1 # é', 'latin1'), 'f')).toEqual({ a: 1 })
    for (const text of ['a: "b # é"', '{"a": "b # é"}', 'a: |\n  # é'])
      expect(() => parseYamlFile(Buffer.from(text, 'latin1'), 'f')).toThrow(/^f: line \d: invalid UTF-8/)
  })

  it('keep the spelling of keys, and of words in string fields', () => {
    const text = 'y: [no, 1_000, true, 1.10]\n1.10: {<<: {a: on}}\nflag: on'
    const isText = ({ path }: { path: readonly unknown[] }) => path[0] !== 'flag'
    expect(parseYamlFile(text, 'f', { isString: isText })).toEqual({ y: ['no', '1_000', true, 1.1], '1.10': { a: 'on' }, flag: true })
    expect(parseYamlFile(text, 'f', { isVerbatim: isText })).toMatchObject({ y: ['no', '1_000', 'true', '1.10'], flag: true })
  })

  it('copy the value of an alias', () => {
    const { a, b } = parseYamlFile('a: &x {k: v}\nb: *x', 'f') as Record<string, unknown>
    expect(b).toEqual(a)
    expect(b).not.toBe(a)
  })

  it('that a YAML 1.2 writer wrote mean the same in string fields', () => {
    const word = fc.string({ unit: fc.constantFrom(...'01789_.-+exXobB:'.split(''), 'y', 'N', 'no', 'On', 'off', 'true'), maxLength: 5 })
    fc.assert(
      fc.property(fc.dictionary(word, fc.array(word), { noNullPrototype: true }), (value) => {
        expect(parseYamlFile(stringify(value), 'f', { isString: () => true })).toEqual(value)
      }),
      { seed: 1, numRuns: 300 },
    )
  })

  it('yield a value or an error with a line, whatever they contain', () => {
    const token = fc.constantFrom(
      ...'ab1 \t\n\r:-?[]{},"\'#|>%!\\'.split(''),
      ': ',
      '- ',
      '\n  ',
      '\n---\n',
      '\n...',
      '&x ',
      '*x',
      '<<: ',
      '!!int ',
      '.nan',
    )
    fc.assert(
      fc.property(fc.oneof(fc.string({ unit: token, maxLength: 16 }), fc.uint8Array({ maxLength: 16 })), (content) => {
        try {
          parseYamlDocuments(content, 'f', { isString: () => true })
        } catch (error) {
          expect(error).toBeInstanceOf(QuorateError)
          expect(error).toHaveProperty('message', expect.stringMatching(/^f: line \d+: /))
        }
      }),
      { seed: 1, numRuns: 3000 },
    )
  })

  it.each(['a: 1\n\t\n\t# c\nb: 2', 'a: &my.name x\nb: *my.name', 'a: |\n  b\n  ', 'a: [? b]'])(
    'agree with the yaml library on %j',
    (text) => {
      expect(parseYamlFile(text, 'f')).toEqual(parse(text))
    },
  )
})
