import type { JsonValue, UnknownObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import type { KindCodec } from '../../api/scheme.js'

/**
 * Earlier releases stored quantities such as 10Ei without capping them. An update would cap them, which would count as a change of an
 * immutable field, so they are capped when they are read. Returns undefined if the object has none.
 */
export function withCappedQuantities(codec: KindCodec, object: UnknownObject, value: Uint8Array): UnknownObject | undefined {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length)
  // This runs for every stored object, so only the suffixes that can realistically exceed the cap lead to decoding.
  if (!bytes.includes('Ei"') && !bytes.includes('Pi"')) return undefined
  if (!/"-?\d+[PE]i"/.test(bytes.toString())) return undefined
  const capped = codec.decode(object as JsonValue)
  codec.toStored?.(capped)
  return sameJson(capped, object) ? undefined : capped
}
