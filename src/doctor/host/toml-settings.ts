/** Reads the settings of a TOML file, even if a mistake or a bundle's redaction has made parts of it invalid. */
import { parse } from 'smol-toml'
import { isRecord } from '../../base/record.js'
import { unlessInvalid } from '../objects/parsing.js'

type Table = Readonly<Record<string, unknown>>

/** Returns the values of a key in every table, because containerd renames its tables between versions. `table` selects a top-level one. */
export type TomlSettings = (key: string, table?: string) => readonly unknown[]

export function tomlSettings(text: string): TomlSettings {
  const documents = tomlTables(text)
  return (key, table) => documents.flatMap((document) => valuesIn(table === undefined ? document : document[table], key))
}

/** Returns the whole file as one table, or a table for each valid statement if the file is invalid. */
export function tomlTables(text: string): readonly Table[] {
  const whole = tryParse(text)
  return whole ? [whole] : validStatements(text)
}

function valuesIn(table: unknown, key: string): readonly unknown[] {
  return isRecord(table) ? Object.entries(table).flatMap(([name, value]) => (name === key ? [value] : valuesIn(value, key))) : []
}

const arrayLinesMax = 50

/** Parses each statement separately, under its table header if that is valid. */
function validStatements(text: string): readonly Table[] {
  const lines = text.split('\n').map((line) => line.trim())
  const documents: Table[] = []
  let header = ''
  for (const [at, line] of lines.entries()) {
    if (line.startsWith('[')) header = tryParse(line) ? line : ''
    else if (line.includes('=')) documents.push(firstStatement(header, lines.slice(at, at + arrayLinesMax)))
  }
  return documents
}

/** An array can span several lines. If it is invalid or never closed, the result has its items before the first invalid line. */
function firstStatement(header: string, lines: readonly string[]): Table {
  let text = header
  let partial: Table = {}
  for (const line of lines) {
    text += `\n${line}`
    const complete = tryParse(text)
    if (complete) return complete
    const closed = tryParse(`${text}\n]`)
    if (!closed) break
    partial = closed
  }
  return partial
}

const tryParse = (text: string): Table | undefined => unlessInvalid(() => parse(text, { integersAsBigInt: 'asNeeded' }))
