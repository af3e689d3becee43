/** The one reader of YAML and JSON files. It applies Kubernetes' rules, so a file means here what it means to the API server. */
import { decodeText, hasInvalidBytes, normalizeText } from '../../../base/decode-text.js'
import { QuorateError } from '../../../base/errors.js'
import type { InputBudget, MemoryBudget } from '../../../base/input-budget.js'
import type { JsonValue } from '../../object.js'
import { duplicateKeys } from '../duplicate-keys.js'
import { isParsedTwice, parseJsonBody } from '../exact-json.js'
import { reserveForJson, shallowCopyBytes } from '../heap-size.js'
import { readYamlDocuments, type YamlDocument } from './read-yaml.js'

/** The largest YAML or JSON file; the upstream kubelet has the same limit for manifests. */
export const yamlFileMaxBytes = 10 * 2 ** 20

/** The keys and list indexes that lead from the root of a document to a field. */
export type FieldPath = readonly (string | number)[]

/** An unquoted word that Kubernetes reads as a boolean or a number. */
export interface TypedWord {
  readonly document: JsonValue
  readonly path: FieldPath
  readonly value: boolean | number | bigint
}

/** Pass the same `memory` and `aliases` for all texts of one input. */
export interface YamlFileOptions extends Partial<InputBudget> {
  /** Defaults to `yamlFileMaxBytes`. */
  readonly maxBytes?: number
  /** Accepts duplicate keys, of which the last wins, and receives a message for each. Without it, a duplicate key is an error. */
  readonly onDuplicateKey?: (message: string) => void
  /**
   * Identifies string fields. In them, a word that YAML 1.2 reads as a string (`no`, `on`, `1_000`) stays a string, so that files
   * written by YAML 1.2 rules keep working. `true` and `8080` stay what they are, for the caller to reject.
   */
  readonly isString?: (word: TypedWord) => boolean
  /** Identifies fields in which every word stays a string, `true` and `1.10` too. */
  readonly isVerbatim?: (word: TypedWord) => boolean
}

/**
 * Returns the only document of a file, or null if it has none. Empty documents are ignored, and keys keep their spelling.
 * Throws QuorateError BadYaml, BadEncoding or FileTooLarge with `source`, the line and the cause.
 */
export function parseYamlFile(content: Uint8Array | string, source: string, options: YamlFileOptions = {}): JsonValue {
  const [first, second] = documentsOf(content, source, options)
  if (second)
    throw new QuorateError('BadYaml', `${source}: line ${second.line}: found a second document, but the file must contain only one`, {
      remedy: 'Remove the other documents, or move each one to a separate file.',
    })
  return first?.value ?? null
}

/** Returns every document of a file that is not empty. Throws as `parseYamlFile` does. */
export function parseYamlDocuments(content: Uint8Array | string, source: string, options: YamlFileOptions = {}): JsonValue[] {
  return documentsOf(content, source, options).map(({ value }) => value)
}

function documentsOf(content: Uint8Array | string, source: string, options: YamlFileOptions): YamlDocument[] {
  const { maxBytes = yamlFileMaxBytes, memory, aliases } = options
  if (content.length > maxBytes)
    throw new QuorateError('FileTooLarge', `${source}: the file is larger than ${maxBytes / 2 ** 20} MiB`, {
      remedy: 'Check that the path points to the right file.',
    })
  const text = typeof content === 'string' ? normalizeText(content) : decodeText(content, source)
  const json = parseJson(text, memory)
  if (json !== undefined) return [{ value: json, line: 1, expanded: 0 }]
  const documents = parseYaml(text, source, options)
  const expanded = documents.reduce((sum, document) => sum + document.expanded, 0)
  aliases?.spend(source, text.length, expanded)
  const spellings = options.isString || options.isVerbatim ? readYamlDocuments(text, [], (word) => word, memory) : undefined
  memory?.reserve(shallowCopyBytes(documents))
  return documents.flatMap((document, index) => {
    if (document.value === null) return []
    if (!spellings && document.expanded === 0) return document
    memory?.reserve(shallowCopyBytes(document))
    return { ...document, value: withStrings(document.value, spellings?.[index]?.value, options) }
  })
}

/** JSON allows a few characters that YAML does not. Returns undefined for anything else, whose errors the YAML reader locates. */
function parseJson(text: string, memory: MemoryBudget | undefined): JsonValue | undefined {
  if (!/^\s*[{[]/.test(text) || hasInvalidBytes(text)) return undefined
  if (memory) reserveForJson(memory, text, isParsedTwice(text) ? 2 : 1)
  try {
    const value = parseJsonBody(text)
    return duplicateKeys(text, value).length > 0 ? undefined : value
  } catch {
    return undefined
  }
}

function parseYaml(text: string, source: string, { onDuplicateKey, memory }: YamlFileOptions): YamlDocument[] {
  const badYaml = (cause: string) => new QuorateError('BadYaml', `${source}: ${cause}`, { remedy: 'Correct that line and try again.' })
  const duplicates: string[] = []
  let documents: YamlDocument[]
  try {
    documents = readYamlDocuments(text, duplicates, undefined, memory)
  } catch (error) {
    throw error instanceof SyntaxError ? badYaml(withHint(error.message.replace(/^yaml: /, ''), text)) : error
  }
  if (onDuplicateKey) for (const message of duplicates) onDuplicateKey(`${source}: ${message}`)
  else if (duplicates.length > 0) throw badYaml(duplicates.join('; '))
  return documents
}

/** Adds the likely cause of a syntax error where it is a character that an editor does not show. */
function withHint(message: string, text: string): string {
  const line = Number(/^line (\d+)/.exec(message)?.[1])
  const lines = linesUpTo(text, line)
  if (/^ *\t/.test(lines.at(-1) ?? '')) return `${message} (the line is indented with a tab; use spaces)`
  if (lines.some((each) => each.includes('\u00a0')))
    return `${message} (this line or the one before has a no-break space; use a plain space)`
  return message
}

/** Returns a line and the one before it, without splitting the whole text. */
function linesUpTo(text: string, line: number): string[] {
  let start = 0
  for (let skipped = 0; skipped < line - 2; skipped++) start = text.indexOf('\n', start) + 1
  return text.slice(start).split('\n', Math.min(line, 2))
}

const yaml12Typed = /^(?:true|True|TRUE|false|False|FALSE|0o[0-7]+|0x[\da-fA-F]+|[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?)$/

/**
 * Returns a copy of a document whose string fields come from `spellings`, the same document with every word read as a string.
 * In the copy, an alias shares no object with its anchor, so a caller can change one without the other.
 */
function withStrings(document: JsonValue, spellings: JsonValue | undefined, { isString, isVerbatim, memory }: YamlFileOptions): JsonValue {
  const path: (string | number)[] = []
  const child = (key: string | number, value: JsonValue, parent: unknown): JsonValue => {
    path.push(key)
    const copied = copy(value, (parent as Record<string | number, unknown> | undefined)?.[key])
    path.pop()
    return copied
  }
  const copy = (value: JsonValue, spelling: unknown): JsonValue => {
    if (value === null || typeof value === 'string') return value
    if (typeof value === 'object') memory?.reserve(shallowCopyBytes(value))
    if (Array.isArray(value)) return value.map((item, index) => child(index, item, spelling))
    if (typeof value === 'object')
      return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, child(key, member as JsonValue, spelling)]))
    if (typeof spelling !== 'string') return value
    const word = { document, path, value }
    return isVerbatim?.(word) || (!yaml12Typed.test(spelling) && isString?.(word)) ? spelling : value
  }
  return copy(document, spellings)
}
