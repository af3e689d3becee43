import { expect, it } from 'vitest'
import { createCa } from './certificates.js'
import { requireCertificates } from './pem.js'

const block = (type: string, body: string) => `-----BEGIN ${type}-----\n${body}\n-----END ${type}-----\n`

it('accepts only valid certificates', async () => {
  const { cert, key } = await createCa('a', { nowMs: 0 })
  requireCertificates(`# mine\n${cert}${cert}`)
  expect(() => requireCertificates('junk')).toThrow('at least one')
  expect(() => requireCertificates(cert + key)).toThrow('only CERTIFICATE')
  expect(() => requireCertificates(block('CERTIFICATE', 'eHg='))).toThrow('does not contain a valid certificate')
})
