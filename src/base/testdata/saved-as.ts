/** The ways in which editors and shells save one text. Every reader of user-written files must give the same result for all. */
const crlf = (text: string) => text.replaceAll('\n', '\r\n')

export const savedAs: readonly (readonly [name: string, save: (text: string) => Buffer])[] = [
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16 as PowerShell writes it', (text) => Buffer.from(`\ufeff${crlf(text)}`, 'utf16le')],
  ['UTF-16LE without a byte order mark', (text) => Buffer.from(text, 'utf16le')],
  ['UTF-16BE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['UTF-16BE without a byte order mark', (text) => Buffer.from(text, 'utf16le').swap16()],
  ['CRLF line ends', (text) => Buffer.from(crlf(text))],
  ['CR line ends', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
]
