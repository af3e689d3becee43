import { X509Certificate } from 'node:crypto'
import { expect, it } from 'vitest'
import { readCertificateNames, requireNames } from './certificate-names.js'
import { createCa, createLeaf } from './certificates.js'

const names = {
  commonName: 'Doe, Jane + CN=admin',
  organizations: ['a\nO=b', 'c'],
  dnsNames: ['a, DNS:b', 'c'],
  emailAddresses: [],
  uris: [],
  ipAddresses: ['10.0.0.1', 'fd00::1'],
}
const { cert } = await createLeaf(await createCa('ca', { nowMs: 0 }), { ...names, usages: ['client'], nowMs: 0 })

it('reads names that contain separators exactly', () => {
  expect(readCertificateNames(new X509Certificate(cert))).toEqual(names)
})

it('rejects a certificate whose names are not exactly the approved ones', () => {
  requireNames(cert, names)
  for (const change of [{ commonName: 'admin' }, { organizations: ['c'] }, { dnsNames: ['c'] }, { ipAddresses: ['10.0.0.1', 'fd00::2'] }])
    expect(() => requireNames(cert, { ...names, ...change })).toThrow('differ from the approved ones')
  expect(() => requireNames('junk', names)).toThrow('OpenSSL cannot read it')
})
