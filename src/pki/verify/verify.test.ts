import { describe, expect, test } from 'vitest'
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

describe('a leaf of a root', () => {
  const issuer = certify({ name: 'root', extensions: [ca()] })
  const issued = certify({ name: 'leaf', issuer, extensions: [names(dns('a'))] })
  const [leaf, root] = read([issued, issuer]) as [Certificate, Certificate]
  const options = { roots: [root], intermediates: [], usage: 'server', nowMs: Date.now() } as const

  test('is verified without a host name, and its chain is returned', () => {
    expect(verifyCertificate(leaf, options)).toEqual({ chain: [leaf, root] })
  })

  test('is its own chain if it is trusted itself', () => {
    expect(verifyCertificate(leaf, { ...options, roots: [leaf] })).toEqual({ chain: [leaf] })
  })

  test('is rejected if the key that has signed it belongs to another name', () => {
    const roots = [{ ...root, subject: 'other' }]
    expect(verifyCertificate(leaf, { ...options, roots })).toEqual({ problem: expect.stringContaining('signed by unknown') })
  })

  test.each([
    [999, 'current time 1970-01-01T00:00:00Z is before 1970-01-01T00:00:01Z'],
    [1000, undefined],
    [2000, undefined],
    [2001, 'current time 1970-01-01T00:00:02Z is after 1970-01-01T00:00:02Z'],
  ])('with a validity from 1000 to 2000 ms has at %i ms the problem %s', (nowMs, problem) => {
    const brief = { ...leaf, notBeforeMs: 1000, notAfterMs: 2000 }
    const expected = problem ? { problem: expect.stringContaining(problem) } : { chain: [brief] }
    expect(verifyCertificate(brief, { ...options, roots: [brief], nowMs })).toEqual(expected)
  })
})
