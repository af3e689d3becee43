/** Decodes the text files that users write, whichever editor or shell saved them. */
import { QuorateError } from './errors.js'

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/**
 * Returns the text of UTF-8 or UTF-16 bytes, without a byte order mark and with "\n" line ends.
 * Throws QuorateError BadEncoding for any other content; `source` names the file in the message.
 */
export function decodeText(bytes: Uint8Array, source: string): string {
  const encoding = encodingOf(bytes)
  let text: string
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    const lossy = normalizeText(new TextDecoder(encoding).decode(bytes))
    throw badEncoding(source, lossy, lossy.indexOf('\ufffd'), `invalid ${encoding.toUpperCase()}`)
  }
  text = normalizeText(text)
  const nul = text.indexOf('\0')
  if (nul >= 0) throw badEncoding(source, text, nul, 'found a NUL character; the file is binary or mixes encodings')
  return text
}

/** Removes byte order marks and converts CRLF and CR line ends to "\n". Concatenated files have a mark at the start of each part. */
export function normalizeText(text: string): string {
  return text.replace(/\r\n?/g, '\n').replace(/(^|\n)\ufeff+/g, '$1')
}

/** Returns the number of the line that contains `offset`, counted from 1. */
export function lineAt(text: string, offset: number): number {
  let line = 1
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) line++
  return line
}

/** Without a byte order mark, UTF-16 shows in its first character, which is ASCII in every format that Quorate reads. */
function encodingOf([first, second]: Uint8Array): Encoding {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le'
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== undefined)) return 'utf-16be'
  return 'utf-8'
}

function badEncoding(source: string, text: string, offset: number, cause: string): QuorateError {
  return new QuorateError('BadEncoding', `${source}: line ${lineAt(text, offset)}: ${cause}`, { remedy: 'Save the file as UTF-8.' })
}
