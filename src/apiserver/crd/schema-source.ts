import { parseJson, stringifyJson } from '../../api/codec/exact-json.js'
import type { JSONSchemaProps } from '../../api/types/apiextensions-v1.js'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export type SchemaSource = () => JSONSchemaProps

/**
 * Holds a CRD's schema as JSON and parses it on demand, with a weak cache. A parsed schema needs many times more memory, and most CRDs of
 * an operator are never used.
 */
export function schemaSource(schema: JSONSchemaProps | undefined): SchemaSource {
  const bytes = encoder.encode(stringifyJson(schema ?? {}))
  let held: WeakRef<JSONSchemaProps> | undefined
  return () => {
    const known = held?.deref()
    if (known) return known
    const read = parseJson(decoder.decode(bytes)) as JSONSchemaProps
    held = new WeakRef(read)
    return read
  }
}
