/** Parses the YAML body of a server-side apply, with a fast path for JSON. */
import { duplicateKeys } from '../../api/codec/duplicate-keys.js'
import { parseJsonBody } from '../../api/codec/exact-json.js'
import { jsonTypeOf } from '../../api/codec/json-syntax-error.js'
import { readYaml } from '../../api/codec/yaml/read-yaml.js'
import { type JsonObject, type JsonValue } from '../../api/object.js'
import { badRequest } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import type { FieldValidation } from './body.js'

const decoder = new TextDecoder('utf-8', { fatal: true })

export interface Configuration {
  readonly configuration: JsonObject
  /** A message for each duplicate field. The last value wins. */
  readonly twice: readonly string[]
}

/** Parses the first YAML document in the body. */
export function parseConfiguration(bytes: Uint8Array): Configuration {
  let text: string
  try {
    text = decoder.decode(bytes)
  } catch {
    throw badRequest('error decoding YAML: the request body is not valid UTF-8')
  }
  const twice: string[] = []
  const value = (looksLikeJson(text) ? parseJson(text) : undefined) ?? parseYaml(text, twice) ?? {}
  if (typeof value === 'object' && !Array.isArray(value)) return { configuration: value, twice }
  const type = jsonTypeOf(value)
  throw badRequest(
    `error decoding YAML: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ${type} into Go value of type map[string]interface {}`,
  )
}

/** Warns about or rejects duplicate fields. As upstream, this runs after the merge, so that schema errors take precedence. */
export function checkDuplicateFields(twice: readonly string[], validation: FieldValidation, warn: (message: string) => void): void {
  if (twice.length === 0 || validation === 'Ignore') return
  if (validation === 'Strict')
    throw badRequest(`error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:\n  ${twice.join('\n  ')}`)
  for (const message of twice) warn(message)
}

function looksLikeJson(text: string): boolean {
  return /^\s*\{/.test(text)
}

/** Returns undefined if the text is not JSON, or if it has duplicate fields, whose line numbers only the YAML parser reports. */
function parseJson(text: string): JsonValue | undefined {
  try {
    const value = parseJsonBody(text)
    return duplicateKeys(text, value).length > 0 ? undefined : value
  } catch {
    return undefined
  }
}

function parseYaml(text: string, twice: string[]): JsonValue {
  try {
    return readYaml(text, twice)
  } catch (error) {
    throw badRequest(`error decoding YAML: error converting YAML to JSON: ${messageOf(error)}`)
  }
}
