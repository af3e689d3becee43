/** The one reader of YAML and JSON files. It applies Kubernetes' rules, so a file means here what it means to the API server. */
import { decodeText, normalizeText } from '../../../base/decode-text.js'
import { QuorateError } from '../../../base/errors.js'
import type { JsonValue } from '../../object.js'
import { readYamlDocuments, type YamlDocument } from './read-yaml.js'

export interface YamlFileOptions {
  /** Accepts duplicate keys, of which the last wins, and receives a message for each. Without it, a duplicate key is an error. */
  readonly onDuplicateKey?: (message: string) => void
}

/**
 * Returns the only document of a file, or null if it has none. Empty documents are ignored.
 * Throws QuorateError BadYaml or BadEncoding with `source`, the line and the cause.
 */
export function parseYamlFile(content: Uint8Array | string, source: string, options: YamlFileOptions = {}): JsonValue {
  const [first, second] = documentsOf(content, source, options)
  if (second)
    throw new QuorateError('BadYaml', `${source}: line ${second.line}: found a second document, but the file must contain only one`, {
      remedy: 'Remove the other documents, or move each to a file of its own.',
    })
  return first?.value ?? null
}

/** Returns every document of a file that is not empty. Throws as `parseYamlFile` does. */
export function parseYamlDocuments(content: Uint8Array | string, source: string, options: YamlFileOptions = {}): JsonValue[] {
  return documentsOf(content, source, options).map(({ value }) => value)
}

function documentsOf(content: Uint8Array | string, source: string, { onDuplicateKey }: YamlFileOptions): YamlDocument[] {
  const text = typeof content === 'string' ? normalizeText(content) : decodeText(content, source)
  const badYaml = (cause: string) => new QuorateError('BadYaml', `${source}: ${cause}`, { remedy: 'Correct that line and try again.' })
  const duplicates: string[] = []
  let documents: YamlDocument[]
  try {
    documents = readYamlDocuments(text, duplicates)
  } catch (error) {
    throw error instanceof SyntaxError ? badYaml(error.message.replace(/^yaml: /, '')) : error
  }
  if (onDuplicateKey) for (const message of duplicates) onDuplicateKey(`${source}: ${message}`)
  else if (duplicates.length > 0) throw badYaml(duplicates.join('; '))
  return documents.filter(({ value }) => value !== null)
}
