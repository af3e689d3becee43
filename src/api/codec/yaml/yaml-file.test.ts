import { describe, expect, it } from 'vitest'
import { parseYamlDocuments, parseYamlFile } from './yaml-file.js'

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
  ])('%j is rejected with file, line and cause', (text, message) => expect(() => parseYamlFile(text, 'f')).toThrow(message))
})
