/** Parses the JSON text that protobuf messages embed. */
import { messageOf } from '../../base/errors.js'
import { ProtoError } from '../../base/protowire.js'
import type { JsonValue } from '../object.js'
import { parseJsonBody } from './exact-json.js'

const decoder = new TextDecoder()

/** Throws ProtoError if the bytes are not JSON. */
export function parseEmbedded(bytes: Uint8Array): JsonValue {
  return parse(decoder.decode(bytes))
}

function parse(text: string): JsonValue {
  try {
    return parseJsonBody(text)
  } catch (error) {
    throw new ProtoError(`the embedded value is not valid JSON: ${messageOf(error)}`)
  }
}

/** Bounds the text of all known field sets. Parsed, they take about five times as much. */
const knownCharactersMax = 2 ** 17
/** V8 hashes a longer string only by its length. */
const textCharactersMax = 2 ** 14 - 1

const knownSets = new Map<string, JsonValue>()
let knownCharacters = 0

/**
 * Parses the field set of a managedFields entry. An update sends back the sets that it has read, which are the same for all objects of one
 * template and take longer to parse than the rest of the object. The result is therefore shared, and must not be modified.
 */
export function parseFieldSet(bytes: Uint8Array): JsonValue {
  const text = decoder.decode(bytes)
  if (text.length > textCharactersMax) return parse(text)
  const known = knownSets.get(text)
  if (known !== undefined) return known
  const set = parse(text)
  if (knownCharacters + text.length > knownCharactersMax) {
    knownSets.clear()
    knownCharacters = 0
  }
  knownSets.set(text, set)
  knownCharacters += text.length
  return set
}
