/** PEM (RFC 7468): what its blocks hold. Text around them is a comment. */
import { X509Certificate } from 'node:crypto'

export interface PemBlock {
  /** "CERTIFICATE" */
  readonly type: string
  /** "Key: value" lines before the data (RFC 1421). */
  readonly hasHeaders: boolean
  readonly der: Buffer
}

const opening = /^-----BEGIN ([^\r\n]*?)-----[ \t]*\r?$/gm

/** One pass, however many openings have no end. */
export function pemBlocks(text: string): PemBlock[] {
  const blocks: PemBlock[] = []
  for (const match of text.matchAll(opening)) {
    const type = match[1] ?? ''
    const from = match.index + match[0].length
    const end = text.indexOf('\n-----', from)
    if (end < 0) break
    if (!text.startsWith(`\n-----END ${type}-----`, end)) continue
    const block = blockOf(type, text.slice(from, end))
    if (block) blocks.push(block)
  }
  return blocks
}

/** Skips a block that is not valid base64, as Go does. Node's decoder alone would ignore stray characters and read it. */
function blockOf(type: string, body: string): PemBlock | undefined {
  const lines = body.split('\n').slice(1)
  const firstDataLine = lines.findIndex((line) => !line.includes(':'))
  if (firstDataLine < 0) return undefined
  const data = lines
    .slice(firstDataLine)
    .join('')
    .replaceAll(/[ \t\r]/g, '')
  if (data.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(data)) return undefined
  return { type, hasHeaders: firstDataLine > 0, der: Buffer.from(data, 'base64') }
}

/** Throws a TypeError unless the text has certificates, and no blocks of anything else. */
export function requireCertificates(pem: string): void {
  const blocks = pemBlocks(pem)
  if (blocks.length === 0) throw new TypeError('must contain at least one CERTIFICATE PEM block')
  for (const { type, hasHeaders, der } of blocks) {
    if (type !== 'CERTIFICATE') throw new TypeError(`only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(type)}`)
    if (hasHeaders) throw new TypeError('no PEM block headers are permitted')
    try {
      new X509Certificate(der)
    } catch (cause) {
      throw new TypeError('a CERTIFICATE PEM block does not contain a valid certificate', { cause })
    }
  }
}
