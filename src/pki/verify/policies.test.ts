import { expect, test } from 'vitest'
import { extension } from '../certificates.js'
import { type Der, implicit, integer, oid, sequence } from '../der.js'
import { type Certificate, readBundle } from './certificate.js'
import { ca, certify } from './testdata/certificates.js'
import { verifyCertificate } from './verify.js'

const [a, b, any] = ['1.2.3.1', '1.2.3.2', '2.5.29.32.0']
const policies = (...ids: string[]): Der => extension('2.5.29.32', sequence(...ids.map((id) => sequence(oid(id)))))
const mapping = (from: string, to: string): Der => extension('2.5.29.33', sequence(sequence(oid(from), oid(to))))
const inhibitAny = (after: number): Der => extension('2.5.29.54', integer(Uint8Array.of(after)))
const constraints = (...limits: number[]): Der =>
  extension('2.5.29.36', sequence(...limits.map((limit, tag) => implicit(tag, Uint8Array.of(limit)))))
const required = constraints(0)

/** Takes the extensions of each certificate, from the root's first intermediate to the leaf. */
function problemOf(levels: readonly (readonly Der[])[]): string | undefined {
  const chain = [certify({ name: 'root', extensions: [ca()] })]
  for (const [level, extensions] of levels.entries())
    chain.unshift(certify({ name: `level-${level}`, issuer: chain[0], extensions: [ca(), ...extensions] }))
  const [leaf, ...issuers] = readBundle(chain.map(({ cert }) => cert).join(''))
  const options = { roots: issuers.slice(-1), intermediates: issuers.slice(0, -1), usage: 'server', nowMs: Date.now() } as const
  const result = verifyCertificate(leaf as Certificate, options)
  return 'problem' in result ? result.problem : undefined
}

test.each<[string, Der[][]]>([
  ['different policies if none is required', [[policies(a)], [policies(b)]]],
  ['the required policy', [[policies(a), required], [policies(a, b)]]],
  ['anyPolicy in the issuer', [[policies(any), required], [policies(b)]]],
  ['anyPolicy in the leaf', [[policies(a), required], [policies(any)]]],
  ['anyPolicy before it is inhibited', [[policies(a), required, inhibitAny(1)], [policies(any)]]],
  ['a mapped policy', [[policies(a), required, mapping(a, b)], [policies(b)]]],
  ['a mapping before it is inhibited', [[policies(a), constraints(0, 1)], [policies(a), mapping(a, b)], [policies(b)]]],
  ['a requirement that starts below the leaf', [[constraints(2)], []]],
])('accepts %s', (_, levels) => {
  expect(problemOf(levels)).toBeUndefined()
})

test.each<[string, Der[][]]>([
  ['a leaf without the required policy', [[policies(a), required], [policies(b)]]],
  ['a requirement that starts at the leaf', [[constraints(1)], []]],
  ['a requirement of a higher issuer', [[constraints(2)], [], []]],
  ["a leaf's own requirement", [[], [policies(a), required]]],
  ['an inhibited anyPolicy', [[policies(a), required, inhibitAny(0)], [policies(any)]]],
  ['an inhibited anyPolicy in an issuer', [[policies(a), required, inhibitAny(0)], [policies(any)], [policies(a)]]],
  ['the source of a mapping', [[policies(a), required, mapping(a, b)], [policies(a)]]],
  ['a mapping from a policy that the issuer lacks', [[policies(a), required, mapping('1.2.3.3', b)], [policies(b)]]],
  ['an inhibited mapping', [[policies(a), constraints(0, 0)], [policies(a), mapping(a, b)], [policies(b)]]],
  ['a mapping from anyPolicy', [[policies(a), mapping(any, a)], []]],
  ['a mapping to anyPolicy', [[policies(a), mapping(a, any)], []]],
])('rejects %s', (_, levels) => {
  expect(problemOf(levels)).toContain('invalid policies')
})
