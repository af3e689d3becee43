import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createCa, createLeaf, extension, oids } from './certificates.js'
import { bits, explicit, implicit, integer, oid, sequence, set, tagged, utf8 } from './der.js'
import { issueForRequest, readRequest } from './signing-requests.js'

const nowMs = Date.UTC(2026, 0, 1)
const ca = await createCa('kubernetes', { nowMs })
const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const bytes = (...values) => Uint8Array.from(values)
const attribute = (id, value) => set(sequence(id, value))
const [O, CN] = [oid(oids.organization), oid(oids.commonName)]
const node = [attribute(O, utf8('system:nodes')), attribute(CN, utf8('system:node:n'))]
const sans = (...names) => extension(oids.subjectAltName, sequence(...names))
const dns = (name) => implicit(2, Buffer.from(name, 'latin1'))
const requested = (...extensions) => sequence(oid(oids.extensionRequest), set(sequence(...extensions)))

/** A correctly signed request, whatever its subject and attributes hold. */
function request(subject, ...attributes) {
  const key = keys.publicKey.export({ type: 'spki', format: 'der' })
  const body = sequence(integer(bytes(0)), subject, key, explicit(0, ...attributes))
  const der = sequence(body, sequence(oid(oids.ecdsaWithSha256)), bits(sign('sha256', body, keys.privateKey)))
  return `-----BEGIN CERTIFICATE REQUEST-----\n${Buffer.from(der).toString('base64')}\n-----END CERTIFICATE REQUEST-----\n`
}

const issue = (pem) => new X509Certificate(issueForRequest(ca, pem, { usages: ['client auth'], notBeforeMs: nowMs, notAfterMs: nowMs + 1 }))

describe('a signing request', () => {
  const masters = utf8('system:masters')

  it.each([
    ['a long-form length in an OID', attribute(bytes(6, 0x81, 3, 0x55, 4, 10), masters)],
    ['a padded arc in an OID', attribute(bytes(6, 4, 0x55, 4, 0x80, 10), masters)],
    ['a multi-byte tag', attribute(bytes(0x1f, 6, 3, 0x55, 4, 10), masters)],
    ['a long-form length in a string', attribute(O, bytes(12, 0x81, ...masters.subarray(1)))],
    ['a constructed string', attribute(O, tagged(0x2c, utf8('system:'), utf8('masters')))],
    ['an indefinite length', bytes(0x31, 0x80, ...sequence(O, masters), 0, 0)],
    ['a UniversalString', attribute(O, tagged(0x1c, bytes(0, 0, 0, 0x61)))],
    ['invalid UTF-8', attribute(O, tagged(0x0c, bytes(0xc1, 0xb3)))],
    ['a NUL in a name', attribute(O, utf8('system:masters\0x'))],
    ['a second value in an attribute', set(sequence(O, utf8('a'), masters))],
  ])('is rejected with %s', (_, extra) => {
    const pem = request(sequence(extra, ...node))
    expect(() => readRequest(pem)).toThrow(TypeError)
    expect(() => issue(pem)).toThrow(TypeError)
  })

  it('shows the approver a group that is written as a BMPString', () => {
    const pem = request(sequence(attribute(O, tagged(0x1e, Buffer.from('system:masters', 'utf16le').swap16()))))
    expect(readRequest(pem).organizations).toEqual(['system:masters'])
  })

  it('is rejected when it asks for subject alternative names twice', () => {
    const pem = request(sequence(...node), requested(sans(dns('a'))), requested(sans(dns('b'))))
    expect(() => readRequest(pem)).toThrow('duplicate requested extensions')
  })

  it('is rejected when the text holds another request that kubectl would show instead', () => {
    const hidden = request(sequence(attribute(CN, utf8('admin')))).replace('\n', '\n!')
    expect(() => readRequest(hidden + request(sequence(...node)))).toThrow('only one CERTIFICATE REQUEST')
  })

  it('yields a certificate with only the common name that was approved', () => {
    expect(issue(request(sequence(attribute(CN, utf8('admin')), ...node))).subject).toBe('O=system:nodes\nCN=system:node:n')
  })

  it('yields a certificate with all names when they exceed 65,535 bytes', async () => {
    const dnsNames = Array.from({ length: 4000 }, (_, i) => `host-${i}.example.com`)
    const expected = dnsNames.map((name) => `DNS:${name}`).join(', ')
    expect(issue(request(sequence(), requested(sans(...dnsNames.map(dns))))).subjectAltName).toBe(expected)
    const { cert } = await createLeaf(ca, { commonName: 'a', usages: ['server'], dnsNames, nowMs })
    expect(new X509Certificate(cert).subjectAltName).toBe(expected)
  })
})

it('writes an IPv6 address with a dotted tail as that address', async () => {
  const { cert } = await createLeaf(ca, { commonName: 'a', usages: ['server'], ipAddresses: ['64:ff9b::192.0.2.1'], nowMs })
  expect(new X509Certificate(cert).checkIP('64:ff9b::c000:201')).toBeDefined()
})

describe('the request reader and OpenSSL', () => {
  const text = fc.oneof(
    fc.constantFrom('system:masters', '\ufeffa', ' a ', 'a, DNS:b', '"a"', 'a\nO=b', 'a+CN=b'),
    fc.string({ unit: 'binary' }),
  )
  const value = fc.oneof(
    text.map(utf8),
    text.map((name) => tagged(0x1e, Buffer.from(name, 'utf16le').swap16())),
    fc.tuple(fc.constantFrom(0x12, 0x13, 0x14, 0x16), text).map(([tag, name]) => tagged(tag, Buffer.from(name, 'latin1'))),
  )
  const longForm = (der) => bytes(der[0], 0x81, ...der.subarray(1))
  const id = fc.constantFrom(O, O, O, CN, CN, CN, oid('2.5.4.11'), oid('1.2.3.4'), longForm(O), longForm(CN))
  const pair = fc.tuple(id, value).map((parts) => sequence(...parts))
  const subject = fc.array(fc.array(pair, { maxLength: 2 }), { maxLength: 3 }).map((rdns) => sequence(...rdns.map((rdn) => set(...rdn))))
  const ascii = fc.oneof(fc.constantFrom('a, DNS:b', '"a"', 'a\\b', 'a\nb'), fc.string())
  const name = fc.oneof(
    fc.tuple(fc.constantFrom(1, 2, 6), ascii).map(([tag, content]) => implicit(tag, Buffer.from(content))),
    fc.constantFrom(4, 16).chain((length) => fc.uint8Array({ minLength: length, maxLength: length }).map((ip) => implicit(7, ip))),
  )
  const mutation = fc.option(fc.tuple(fc.nat(), fc.nat(255)), { freq: 2 })

  it('agree on every request that the reader accepts', () => {
    let accepted = 0
    const property = fc.property(subject, fc.array(name, { maxLength: 3 }), mutation, (generated, names, change) => {
      const der = Uint8Array.from(generated)
      if (change) der[change[0] % der.length] = change[1]
      const pem = request(der, requested(sans(...names)))
      let content
      try {
        content = readRequest(pem)
      } catch (error) {
        expect(error).toBeInstanceOf(TypeError)
        return
      }
      accepted++
      const certificate = issue(pem)
      const seen = certificate.toLegacyObject().subject ?? {}
      expect([seen.O ?? []].flat()).toEqual(content.organizations)
      expect(seen.CN ?? '').toBe(content.commonName)
      expect(certificate.subjectAltName?.split(', ').length ?? 0).toBe(names.length)
    })
    fc.assert(property, { seed: 1, numRuns: 1500 })
    expect(accepted).toBeGreaterThan(300)
  })
})
