import { describe, expect, it } from 'vitest'
import { decodeText } from './decode-text.js'
import { savedAs } from './testdata/saved-as.js'

describe('decodeText', () => {
  const text = 'name: Zürich 😀\n\nport: 80\n'

  it.each(savedAs)('decodes %s', (_, save) => expect(decodeText(save(text), 'f')).toBe(text))

  it('decodes an empty file, and files that were concatenated with their byte order marks', () => {
    expect(decodeText(new Uint8Array(), 'f')).toBe('')
    expect(decodeText(Buffer.from('\ufeffa\n\ufeffb\n'), 'f')).toBe('a\nb\n')
  })

  it.each([
    ['Latin-1', Buffer.from('a: 1\r\nb: Zürich\n', 'latin1'), 'f: line 2: invalid UTF-8'],
    ['truncated UTF-16', Buffer.from('\ufeffa\nb', 'utf16le').subarray(0, -1), 'f: line 2: invalid UTF-16LE'],
    ['UTF-16 appended to UTF-8', Buffer.concat([Buffer.from('a: 1\n'), Buffer.from('b: 2', 'utf16le')]), 'f: line 2: found a NUL'],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'f: line 1: found a NUL'],
  ])('rejects %s with the line', (_, bytes, message) => expect(() => decodeText(bytes, 'f')).toThrow(message))

  it.each(['# Jürgen\nvalue', 'value # Jürgen', '; Jürgen\nvalue', 'friendlyName: Jürgen\n-----BEGIN value'])(
    'accepts Latin-1 in the comment of %j',
    (latin1) => expect(decodeText(Buffer.from(latin1, 'latin1'), 'f')).toContain('value'),
  )
})
