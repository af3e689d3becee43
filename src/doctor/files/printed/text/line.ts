/** Undoes what terminals and Markdown do to a line of kubectl's output. */
import { stripVTControlCharacters } from 'node:util'

export interface Line {
  /** The line as it was pasted. */
  readonly raw: string
  /** The line without decoration and indentation. */
  readonly text: string
  readonly indent: number
}

/** Bounds the work of every pattern. The longest messages of the kubelet fit. */
const lengthMax = 4000

export function lineOf(raw: string): Line {
  const plain = stripVTControlCharacters(raw.slice(0, lengthMax))
    .replace(/[“”]/g, '"')
    .replaceAll('’', "'")
    .replaceAll('\u00a0', ' ')
    .replaceAll('\t', '  ')
    .replaceAll('**', '')
    .replace(/^(?: {0,3}> ?){1,3}|^ *`{1,3}(?![`\w]*$)/, '')
    .trimEnd()
    .replace(/(?<=[^`\s])`{1,3}$/, '')
  const text = plain.trimStart()
  // Chats and k9s put a frame around a table.
  const isFramed = /^[|│]/.test(text) && /[|│]$/.test(text)
  return { raw, text: isFramed ? text.replace(/[|│]/g, ' ').trim() : text, indent: plain.length - text.length }
}

export const isFence = ({ text }: Line): boolean => text.startsWith('```') || text.startsWith('~~~')

/** Returns whether the line is empty, underlines a heading, or stands for lines that were left out. */
export const isFiller = ({ text }: Line): boolean => /^[-.…=:[\]() ]*$/.test(text)

/** Returns whether the line starts as an entry of a log does. */
export const isLogEntry = ({ text }: Line): boolean =>
  /^(?:[EFIW]\d{4} |\S{3} {1,2}\d\d? \d\d:\d\d|\[?\d{4}[-/]\d\d[-/]\d\d|\{"|time="|[●○×] )/.test(text)
