import { expect, it } from 'vitest'
import { pemBlocks, pemCertificates } from './pem.js'

const block = (type: string, body: string) => `-----BEGIN ${type}-----\n${body}\n-----END ${type}-----\n`

it('reads PEM blocks and skips comments and incomplete blocks', () => {
  const text = `a comment\n${block('A', 'eHg=')}-----BEGIN B-----\neHg=\n${block('C', 'Key: value\n\neHg=')}`
  expect(pemBlocks(text)).toEqual([
    { type: 'A', hasHeaders: false, der: Buffer.from('xx'), text: block('A', 'eHg=').trimEnd() },
    { type: 'C', hasHeaders: true, der: Buffer.from('xx'), text: block('C', 'Key: value\n\neHg=').trimEnd() },
  ])
  expect(pemBlocks('-----BEGIN A-----\n'.repeat(100_000))).toEqual([])
})

it('returns certificates as they were written, and skips other and malformed blocks', () => {
  const unix = block('CERTIFICATE', 'eHg=')
  const windows = unix.replaceAll('\n', '\r\n')
  const text = unix + block('PRIVATE KEY', 'eHg=') + block('CERTIFICATE', 'not base64!') + windows
  expect(pemCertificates(text)).toEqual([unix.trimEnd(), windows.trimEnd()])
})
