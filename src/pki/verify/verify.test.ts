import { expect, test } from 'vitest'
import { type Certificate, readBundle } from './certificate.js'
import { type Chain, cases } from './testdata/cases.js'
import { ca, certify, dns, names, type TestCertificate } from './testdata/certificates.js'
import { verifyCertificate } from './verify.js'

const read = (all: readonly TestCertificate[]): Certificate[] => readBundle(all.map(({ cert }) => cert).join(''))

function problemOf({ sent, roots, host }: Chain): string {
  const [leaf, ...intermediates] = read(sent)
  const result = verifyCertificate(leaf as Certificate, { roots: read(roots), intermediates, host, usage: 'server', nowMs: Date.now() })
  return 'problem' in result ? result.problem : ''
}

test.each(cases.filter(([, , error]) => error === ''))('accepts %s', (_, chain) => {
  expect(problemOf(chain)).toBe('')
})

test.each(cases.filter(([, , error]) => error !== ''))('rejects %s', (_, chain, error) => {
  expect(problemOf(chain)).toContain(error)
})

test('gives up after 100 signature checks', () => {
  const root = certify({ name: 'root', extensions: [ca()] })
  const leaf = certify({ name: 'leaf', issuer: root, extensions: [names(dns('a'))] })
  const namesakes = Array.from({ length: 100 }, () => certify({ name: 'root', extensions: [ca()] }))
  expect(problemOf({ sent: [leaf], roots: [...namesakes.slice(1), root], host: 'a' })).toBe('')
  expect(problemOf({ sent: [leaf], roots: [...namesakes, root], host: 'a' })).toContain('signed by unknown')
})

test('a bundle keeps the certificates around a malformed one', () => {
  const { cert } = certify({ name: 'root' })
  expect(readBundle(`${cert}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n${cert}`)).toHaveLength(2)
})
