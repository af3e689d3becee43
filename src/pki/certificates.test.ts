import { createPrivateKey, sign, X509Certificate } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { createCa, createLeaf, createRequest } from './certificates.js'
import { elements } from './der-reader.js'
import { bits, sequence } from './der.js'
import { issueForRequest, readRequest } from './signing-requests.js'

it('signs leaf certificates that have the requested names and verify against the CA', async () => {
  const nowMs = Date.now()
  const issuingCa = await createCa('kubernetes', { nowMs })
  const leaf = await createLeaf(issuingCa, {
    commonName: 'system:node:a',
    organizations: ['system:nodes', 'extra'],
    usages: ['client', 'server'],
    dnsNames: ['a.local'],
    ipAddresses: ['127.0.0.1'],
    nowMs,
  })
  const [ca, cert] = [new X509Certificate(issuingCa.cert), new X509Certificate(leaf.cert)]
  expect(cert.verify(ca.publicKey)).toBe(true)
  expect(ca.ca).toBe(true)
  expect(cert.ca).toBe(false)
  expect(cert.subject.split('\n')).toEqual(['O=system:nodes', 'O=extra', 'CN=system:node:a'])
  expect(cert.checkIP('127.0.0.1')).toBe('127.0.0.1')
  expect(cert.checkHost('a.local')).toBe('a.local')
  const days = (Date.parse(cert.validTo) - nowMs) / 86_400_000
  expect(days).toBeGreaterThan(364)
  expect(days).toBeLessThan(366)
})

it('signs with a version 1 CA certificate, which has no extensions', async () => {
  const nowMs = Date.now()
  const { key, cert } = await createCa('old', { nowMs })
  const [body, algorithm] = elements(elements(new X509Certificate(cert).raw)[0]?.content ?? Buffer.of())
  const [version, extensions] = [0xa0, 0xa3]
  const fields = elements(body?.content ?? Buffer.of()).filter(({ tag }) => tag !== version && tag !== extensions)
  const old = sequence(...fields.map(({ whole }) => whole))
  const raw = sequence(old, algorithm?.whole ?? Buffer.of(), bits(sign('sha256', old, createPrivateKey(key))))
  const issuingCa = new X509Certificate(raw)
  const leaf = await createLeaf({ key, cert: issuingCa.toString() }, { commonName: 'a', usages: ['client'], nowMs })
  expect(new X509Certificate(leaf.cert).checkIssued(issuingCa)).toBe(true)
})

it('produces certificates that an independent X.509 library reads correctly', async () => {
  await import('reflect-metadata')
  const {
    AuthorityKeyIdentifierExtension,
    SubjectAlternativeNameExtension,
    SubjectKeyIdentifierExtension,
    X509Certificate: Other,
  } = await import('@peculiar/x509')
  const nowMs = Date.UTC(2049, 11, 1)
  for (const algorithm of ['ECDSA-P256', 'RSA-2048'] as const) {
    const issuingCa = await createCa('etcd-ca', { nowMs, keys: algorithm })
    const leaf = await createLeaf(issuingCa, {
      commonName: 'naïve',
      usages: ['server'],
      dnsNames: ['a.local'],
      ipAddresses: ['10.96.0.1', '::1', 'fd00:0:0:1::a'],
      nowMs,
    })
    const [ca, cert] = [new Other(issuingCa.cert), new Other(leaf.cert)]
    expect(await cert.verify({ publicKey: ca.publicKey, date: new Date(nowMs) })).toBe(true)
    expect(cert.issuer).toBe('CN=etcd-ca')
    expect(cert.subject).toBe('CN=naïve')
    // Beyond 2049 dates are written in another form.
    expect(cert.notAfter.toISOString()).toBe('2050-12-01T00:00:00.000Z')
    expect(cert.getExtension(AuthorityKeyIdentifierExtension)?.keyId).toBe(ca.getExtension(SubjectKeyIdentifierExtension)?.keyId)
    expect(cert.getExtension(SubjectAlternativeNameExtension)?.names.items.map(({ value }) => value)).toEqual([
      'a.local',
      '10.96.0.1',
      '::1',
      'fd00:0:0:1::a',
    ])
  }
})

describe('a request for a certificate', () => {
  it.each(['ECDSA-P256', 'ECDSA-P384', 'RSA-2048'] as const)(
    'with %s is self-signed and has the requested subject and names',
    async (algorithm) => {
      const { request, key } = await createRequest({
        commonName: 'system:node:a',
        organizations: ['system:nodes'],
        dnsNames: ['a'],
        ipAddresses: ['10.0.0.1'],
        keys: algorithm,
      })
      expect(readRequest(request)).toMatchObject({
        commonName: 'system:node:a',
        organizations: ['system:nodes'],
        dnsNames: ['a'],
        ipAddressCount: 1,
      })
      const issuingCa = await createCa('kubernetes', { nowMs: Date.now() })
      const cert = issueForRequest(issuingCa, request, {
        usages: ['client auth'],
        notBeforeMs: Date.now(),
        notAfterMs: Date.now() + 60_000,
      })
      expect(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))).toBe(true)
    },
  )
})

it.each([
  ['ECDSA-P256', '03020284', '03020780'],
  ['RSA-2048', '030202a4', '030205a0'],
])('allows key encipherment only with RSA: %s', async (keys, caUsage, leafUsage) => {
  const nowMs = Date.now()
  const ca = await createCa('kubernetes', { nowMs, keys })
  const leaf = await createLeaf(ca, { commonName: 'a', usages: ['client'], nowMs, keys })
  // The extension starts with its OID, the critical flag and the header of an octet string.
  const usageOf = ({ cert }) => /551d0f0101ff0404(.{8})/.exec(new X509Certificate(cert).raw.toString('hex'))[1]

  expect([usageOf(ca), usageOf(leaf)]).toEqual([caUsage, leafUsage])
})
