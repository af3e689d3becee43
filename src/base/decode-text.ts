/** Decodes the text files that users write, whichever editor or shell saved them. */
import { QuorateError } from './errors.js'

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** Stands for invalid bytes in a comment. It is an unpaired surrogate, which no valid file decodes to. */
const invalidMark = '\udcff'
const comment = /^[ \t]*;.*|(?<!\S)#.*/gm

/**
 * Returns the text of UTF-8 or UTF-16 bytes, without a byte order mark and with "\n" line ends.
 * Throws QuorateError BadEncoding for any other content; `source` names the file in the message.
 */
export function decodeText(bytes: Uint8Array, source: string): string {
  const encoding = encodingOf(bytes)
  let text: string
  try {
    text = normalizeText(new TextDecoder(encoding, { fatal: true }).decode(bytes))
  } catch {
    text = markInvalidComments(normalizeText(new TextDecoder(encoding).decode(bytes)))
    const invalid = text.indexOf('\ufffd')
    if (invalid >= 0) throw badEncoding(source, text, invalid, `invalid ${encoding.toUpperCase()}`)
  }
  const nul = text.indexOf('\0')
  if (nul >= 0) throw badEncoding(source, text, nul, 'found a NUL character; the file is binary or mixes encodings')
  return text
}

/** Removes byte order marks and converts CRLF and CR line ends to "\n". Concatenated files have a mark at the start of each part. */
export function normalizeText(text: string): string {
  // A literal pattern needs no memory for its matches. With a general one, a large file takes several times its size.
  return text
    .replace(/\r\n/g, '\n')
    .replace(/\r/g, '\n')
    .replace(/^\ufeff+/gm, '')
}

/**
 * Returns whether decoded text contains invalid bytes. `decodeText` allows them in comments, but an apparent comment may be inside a
 * string.
 */
export function hasInvalidBytes(text: string): boolean {
  return /\p{Surrogate}/u.test(text)
}

/** Returns the number of the line that contains `offset`, counted from 1. */
export function lineAt(text: string, offset: number): number {
  let line = 1
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) line++
  return line
}

/** Without a byte order mark, UTF-16 shows in its first character, which is ASCII in every format that Quorate reads. */
export function encodingOf([first, second]: Uint8Array): Encoding {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le'
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== undefined)) return 'utf-16be'
  return 'utf-8'
}

/** A Latin-1 name in a comment does not change what a file means. In a PEM file, all text around the blocks is a comment. */
function markInvalidComments(text: string): string {
  const mark = (part: string) => part.replaceAll('\ufffd', invalidMark)
  return /^-----BEGIN /m.test(text) ? mark(text) : text.replace(comment, mark)
}

function badEncoding(source: string, text: string, offset: number, cause: string): QuorateError {
  return new QuorateError('BadEncoding', `${source}: line ${lineAt(text, offset)}: ${cause}`, { remedy: 'Save the file as UTF-8.' })
}
