/** The body of a server-side apply: YAML, or JSON, which is YAML too and far faster to read. */
import { duplicateKeys } from '../../api/codec/duplicate-keys.js'
import { parseJsonBody } from '../../api/codec/exact-json.js'
import { jsonTypeOf } from '../../api/codec/json-fault.js'
import { readYaml } from '../../api/codec/yaml/read-yaml.js'
import { type JsonObject, type JsonValue } from '../../api/object.js'
import { badRequest } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import type { FieldValidation } from './body.js'

const decoder = new TextDecoder('utf-8', { fatal: true })

export interface Configuration {
  readonly configuration: JsonObject
  /** A message for each member that is there twice: it counts as it is last. */
  readonly twice: readonly string[]
}

/** Of several documents the first is read. */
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

/** Judged after the configuration has been applied, as upstream does: what does not fit it is worse. */
export function judgeTwice(twice: readonly string[], validation: FieldValidation, warn: (message: string) => void): void {
  if (twice.length === 0 || validation === 'Ignore') return
  if (validation === 'Strict')
    throw badRequest(`error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:\n  ${twice.join('\n  ')}`)
  for (const message of twice) warn(message)
}

function looksLikeJson(text: string): boolean {
  return /^\s*\{/.test(text)
}

/** undefined: it is YAML after all, or has members twice, of which YAML names the lines. */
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
