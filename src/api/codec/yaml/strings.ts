/** Parses quoted, block and plain strings, with the line folding of YAML 1.1. */
import { endOfString } from '../json-text.js'
import { type Cursor, isBlank, isFlowSign, sign } from './cursor.js'

/** Reads from the opening quote and leaves the cursor after the closing quote. */
export function doubleQuoted(cursor: Cursor): string {
  const end = endOfString(cursor.text, cursor.at)
  if (end < 0) throw cursor.syntaxError('found unexpected end of stream')
  const raw = cursor.text.slice(cursor.at + 1, end)
  cursor.reserveParts(raw, '\n')
  const text = raw.includes('\n') ? folded(raw.split('\n'), true) : raw
  const value = text.includes('\\') ? unescaped(cursor, text) : text
  cursor.moveTo(end + 1, raw)
  return value
}

export function singleQuoted(cursor: Cursor): string {
  const { text } = cursor
  let end = text.indexOf("'", cursor.at + 1)
  while (end >= 0 && text.charCodeAt(end + 1) === sign.apostrophe) end = text.indexOf("'", end + 2)
  if (end < 0) throw cursor.syntaxError('found unexpected end of stream')
  const raw = text.slice(cursor.at + 1, end)
  cursor.moveTo(end + 1, raw)
  cursor.reserveParts(raw, '\n')
  cursor.reserveParts(raw, "''")
  return (raw.includes('\n') ? folded(raw.split('\n'), false) : raw).replaceAll("''", "'")
}

const escapes: Readonly<Record<string, string>> = {
  '0': '\0',
  a: '\x07',
  b: '\b',
  t: '\t',
  '\t': '\t',
  n: '\n',
  v: '\v',
  f: '\f',
  r: '\r',
  e: '\x1b',
  ' ': ' ',
  '"': '"',
  "'": "'",
  '/': '/',
  '\\': '\\',
  N: '\x85',
  _: '\xa0',
  L: '\u2028',
  P: '\u2029',
}
/** The number of hex digits in each numeric escape. */
const digitCounts: Readonly<Record<string, number>> = { x: 2, u: 4, U: 8 }

function unescaped(cursor: Cursor, text: string): string {
  cursor.reserveParts(text, '\\')
  let result = ''
  let from = 0
  for (let at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', from)) {
    const letter = text.charAt(at + 1)
    const count = digitCounts[letter] ?? 0
    const character = count > 0 ? characterOf(text.slice(at + 2, at + 2 + count), count) : escapes[letter]
    if (character === undefined) throw cursor.syntaxError('found unknown escape character')
    result += text.slice(from, at) + character
    from = at + 2 + count
  }
  return result + text.slice(from)
}

function characterOf(digits: string, count: number): string | undefined {
  const code = /[^\da-f]/i.test(digits) || digits.length < count ? Number.NaN : Number.parseInt(digits, 16)
  return code <= 0x10ffff ? String.fromCodePoint(code) : undefined
}

/** Folds one line break into a space, and n line breaks into n - 1. If `escapable`, a trailing backslash joins lines without a space. */
function folded(lines: readonly string[], escapable: boolean): string {
  const parts: string[] = []
  let breaks = 0
  let joins = true
  lines.forEach((raw, i) => {
    const isLast = i === lines.length - 1
    let line = trimmed(raw, i > 0, !isLast)
    if (line === '' && i > 0 && !isLast) {
      breaks++
      return
    }
    if (i > 0) parts.push(breaks > 0 ? '\n'.repeat(breaks) : joins ? '' : ' ')
    breaks = 0
    const isEscaped = escapable && !isLast && endsInEscape(line)
    joins = isEscaped && raw.endsWith('\\')
    // If the backslash escaped a trailing blank, restore that blank.
    if (isEscaped) line = joins ? line.slice(0, -1) : `${line} `
    parts.push(line)
  })
  return parts.join('')
}

function endsInEscape(line: string): boolean {
  let from = line.length
  while (line.charCodeAt(from - 1) === 0x5c) from--
  return (line.length - from) % 2 === 1
}

/** Trims blanks. A regular expression would take quadratic time on long runs of them. */
function trimmed(line: string, atStart: boolean, atEnd: boolean): string {
  let [from, to] = [0, line.length]
  if (atStart) while (isBlank(line.charCodeAt(from))) from++
  if (atEnd) while (to > from && isBlank(line.charCodeAt(to - 1))) to--
  return line.slice(from, to)
}

/** Reads one line of a plain scalar and leaves the cursor after its last character. */
export function plainLine(cursor: Cursor, isFlow: boolean): string {
  const { text, at: from } = cursor
  let to = from
  for (let at = from; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (isBlank(code)) continue
    if (code === sign.newline || (code === sign.hash && at > to)) break
    if (code === sign.colon && (cursor.isGap(at + 1) || (isFlow && isFlowSign(text.charCodeAt(at + 1))))) break
    if (isFlow && isFlowSign(code)) break
    to = at + 1
  }
  cursor.at = to
  return text.slice(from, to)
}

/** Reads the continuation lines of a plain scalar. Outside flow collections, they must be indented more than `indent`. */
export function plainText(cursor: Cursor, first: string, indent: number, isFlow: boolean): string {
  const lines = [first]
  for (;;) {
    const { at, lineStart } = cursor
    cursor.skipBlanks()
    let breaks = 0
    for (; cursor.code === sign.newline; breaks++) {
      cursor.newLine()
      cursor.skipBlanks()
    }
    const continues = breaks > 0 && cursor.code !== sign.hash && (isFlow || cursor.column > indent) && !cursor.isEnd()
    const line = continues ? plainLine(cursor, isFlow) : ''
    if (line === '') {
      cursor.at = at
      cursor.lineStart = lineStart
      return lines.length === 1 ? first : lines.join('')
    }
    cursor.reserveEntry(lines.length)
    lines.push(breaks === 1 ? ' ' : '\n'.repeat(breaks - 1), line)
  }
}

const joinBytesPerLine = 48
const blockHeader = /[|>](?:([+-])?([1-9])?|([1-9])([+-]))[ \t]*(?:#.*)?(?=\n|$)/y

/** Reads a "|" or ">" block scalar and leaves the cursor at the start of the next line. */
export function blockText(cursor: Cursor, indent: number): string {
  const { text } = cursor
  const isFolded = cursor.code === sign.greater
  blockHeader.lastIndex = cursor.at
  const header = blockHeader.exec(text)
  if (!header) throw cursor.syntaxError('did not find expected comment or line break')
  const [, before = '', digit, digitFirst, after = before] = header
  const given = Number(digit ?? digitFirst ?? 0)
  cursor.at += header[0].length
  if (cursor.at < text.length) cursor.newLine()
  const width = given > 0 ? Math.max(indent, 0) + given : Math.max(firstColumn(cursor), indent + 1, 1)
  const start = cursor.at
  const lines = blockLines(cursor, width)
  cursor.memory?.reserve(cursor.at - start + lines.length * joinBytesPerLine)
  let last = lines.length
  while (last > 0 && lines[last - 1] === '') last--
  const kept = lines.slice(0, last)
  const value = isFolded ? foldedBlock(kept) : kept.join('\n')
  if (after === '-') return value
  // The input may end without a line break.
  const isCut = last === lines.length && cursor.at === text.length && cursor.column > width
  const ends = last === 0 || isCut ? 0 : 1
  return after === '+' ? value + '\n'.repeat(lines.length - last + ends) : value + '\n'.repeat(ends)
}

/** Detects a block's indentation from its first non-empty line and any blank lines before that. */
function firstColumn({ text, at }: Cursor): number {
  let column = 0
  let lineStart = at
  for (let i = at; ; i++) {
    const code = text.charCodeAt(i)
    if (code === sign.space) continue
    column = Math.max(column, i - lineStart)
    if (code !== sign.newline) return column
    lineStart = i + 1
  }
}

function blockLines(cursor: Cursor, width: number): string[] {
  const { text } = cursor
  const lines: string[] = []
  while (cursor.at < text.length) {
    let at = cursor.at
    while (text.charCodeAt(at) === sign.space && at - cursor.at < width) at++
    const isEmpty = text.charCodeAt(at) === sign.newline || at === text.length
    if (!isEmpty && at - cursor.at < width) break
    const end = cursor.lineEnd(at)
    cursor.reserveEntry(lines.length)
    if (at < text.length) lines.push(text.slice(at, end))
    cursor.at = end
    if (end < text.length) cursor.newLine()
  }
  return lines
}

/** Line breaks around an indented line are not folded. */
function foldedBlock(lines: readonly string[]): string {
  const parts: string[] = []
  let breaks = 0
  let wasIndented = true
  for (const line of lines) {
    if (line === '') {
      breaks++
      continue
    }
    const isIndented = isBlank(line.charCodeAt(0))
    if (parts.length === 0) parts.push('\n'.repeat(breaks))
    else if (wasIndented || isIndented) parts.push('\n'.repeat(breaks + 1))
    else parts.push(breaks > 0 ? '\n'.repeat(breaks) : ' ')
    parts.push(line)
    breaks = 0
    wasIndented = isIndented
  }
  return parts.join('')
}
