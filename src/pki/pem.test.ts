import { expect, it } from 'vitest'
import { createAuthority } from './certificates.js'
import { pemBlocks, requireCertificates } from './pem.js'

const block = (type: string, body: string) => `-----BEGIN ${type}-----\n${body}\n-----END ${type}-----\n`

it('reads the blocks of a text, and leaves comments and halves alone', () => {
  const text = `a comment\n${block('A', 'eHg=')}-----BEGIN B-----\neHg=\n${block('C', 'Key: value\n\neHg=')}`
  expect(pemBlocks(text)).toEqual([
    { type: 'A', hasHeaders: false, der: Buffer.from('xx') },
    { type: 'C', hasHeaders: true, der: Buffer.from('xx') },
  ])
  expect(pemBlocks('-----BEGIN A-----\n'.repeat(100_000))).toEqual([])
})

it('knows certificates from anything else', async () => {
  const { cert, key } = await createAuthority('a', { nowMs: 0 })
  requireCertificates(`# mine\n${cert}${cert}`)
  expect(() => requireCertificates('junk')).toThrow('at least one')
  expect(() => requireCertificates(cert + key)).toThrow('only CERTIFICATE')
  expect(() => requireCertificates(block('CERTIFICATE', 'eHg='))).toThrow('does not contain a valid certificate')
})
