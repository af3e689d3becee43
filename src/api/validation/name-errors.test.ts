import { describe, expect, it } from 'vitest'
import { FieldErrors } from './field-errors.js'
import { configKeyErrors, labelErrors, pathSegmentErrors, portNameErrors, qualifiedErrors, subdomainErrors } from './name-errors.js'
import { validateObjectMeta } from './metadata.js'

describe('names', () => {
  it('get one error for each violated rule', () => {
    expect(labelErrors('a.b')).toEqual(['must not contain dots'])
    expect(labelErrors('A'.repeat(64))).toHaveLength(2)
    expect(subdomainErrors('A')).toEqual([
      "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
    ])
    expect(portNameErrors('--')).toEqual([
      'must contain at least one letter (a-z)',
      'must not contain consecutive hyphens',
      'must not begin or end with a hyphen',
    ])
    expect(configKeyErrors('..x')).toEqual(["must not start with '..'"])
  })

  it('with a prefix are validated part by part', () => {
    expect(qualifiedErrors('/x')).toEqual(['prefix part must be non-empty'])
    expect(qualifiedErrors('Example.com/x')[0]).toMatch(/^prefix part a lowercase RFC 1123 subdomain/)
    expect(qualifiedErrors('example.com/')[0]).toBe('name part must be non-empty')
    expect(qualifiedErrors('a/b/c')[0]).toMatch(/^a valid label key must consist of .* with an optional DNS subdomain prefix/)
  })

  it('in a path have no slash', () => {
    expect(pathSegmentErrors('a/b%')).toEqual(["may not contain '/'", "may not contain '%'"])
    expect(pathSegmentErrors('..')).toEqual(["may not be '..'"])
    expect(pathSegmentErrors('..', true)).toEqual([])
  })
})

describe('generateName', () => {
  const errorsOf = (resource: string, generateName: string, isUpdate = false) => {
    const errors = new FieldErrors()
    const object = { apiVersion: 'v1', kind: 'X', metadata: { name: 'a', generateName } }
    const update = isUpdate ? { old: { metadata: { name: 'a' } } as never } : undefined
    validateObjectMeta(errors, { group: '', resource } as never, object as never, update)
    return errors.list.map(({ path }) => path)
  }

  it('may end with one dash, whatever is before it', () => {
    expect(errorsOf('pods', 'web-')).toEqual([])
    expect(errorsOf('pods', 'web.-')).toEqual([])
    expect(errorsOf('pods', '-web')).toEqual(['metadata.generateName'])
  })

  it('is validated when an update changes it, if the kind repeats its create rules', () => {
    expect(errorsOf('configmaps', 'Web-', true)).toEqual(['metadata.generateName'])
    expect(errorsOf('services', 'Web-', true)).toEqual([])
  })
})
