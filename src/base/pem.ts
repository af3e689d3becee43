/** Splits PEM text (RFC 7468) into its blocks. Text between the blocks is a comment. */

export interface PemBlock {
  /** The block's label, such as "CERTIFICATE". */
  readonly type: string
  /** "Key: value" lines before the data (RFC 1421). */
  readonly hasHeaders: boolean
  readonly der: Buffer
  /** The block as it was written, from BEGIN to END, without a final line break. */
  readonly text: string
}

const opening = /^-----BEGIN ([^\r\n]*?)-----[ \t]*\r?$/gm

/** Returns the well-formed blocks. It takes linear time, even if many blocks have no END line. */
export function pemBlocks(text: string): PemBlock[] {
  const blocks: PemBlock[] = []
  for (const match of text.matchAll(opening)) {
    const type = match[1] ?? ''
    const from = match.index + match[0].length
    const end = text.indexOf('\n-----', from)
    if (end < 0) break
    const closing = `\n-----END ${type}-----`
    if (!text.startsWith(closing, end)) continue
    const content = contentOf(text.slice(from, end))
    if (content) blocks.push({ type, ...content, text: text.slice(match.index, end + closing.length) })
  }
  return blocks
}

/** Returns the text of each CERTIFICATE block. */
export function pemCertificates(text: string): string[] {
  return pemBlocks(text).flatMap((block) => (block.type === 'CERTIFICATE' ? [block.text] : []))
}

/** Skips a block that is not valid base64, as Go does. Node's decoder alone would ignore stray characters and read it. */
function contentOf(body: string): Pick<PemBlock, 'hasHeaders' | 'der'> | undefined {
  const lines = body.split('\n').slice(1)
  const firstDataLine = lines.findIndex((line) => !line.includes(':'))
  if (firstDataLine < 0) return undefined
  const data = lines
    .slice(firstDataLine)
    .join('')
    .replaceAll(/[ \t\r]/g, '')
  if (data.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(data)) return undefined
  return { hasHeaders: firstDataLine > 0, der: Buffer.from(data, 'base64') }
}
