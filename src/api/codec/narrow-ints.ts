import type { JsonObject, JsonValue } from '../object.js'
import type { Schema } from '../schema/schema.js'

const isWide = (value: JsonValue) =>
  typeof value === 'bigint' || (typeof value === 'number' && Number.isSafeInteger(value) && value !== (value | 0))

function hasWideInt(value: JsonValue): boolean {
  if (typeof value !== 'object' || value === null) return isWide(value)
  return Object.values(value as JsonObject).some(hasWideInt)
}

/**
 * Truncates oversized values in int32 fields to their low 32 bits. Go does so when it converts the result of a strategic merge patch or an
 * apply in memory, and leaves any error to validation. `given` is the client's patch.
 */
export function withNarrowInts(schema: Schema | undefined, value: JsonValue, given: JsonValue): JsonValue {
  return schema && hasWideInt(given) ? narrowed(schema, value) : value
}

function narrowed(schema: Schema | undefined, value: JsonValue): JsonValue {
  if (schema?.kind === 'scalar')
    return schema.scalar === 'int32' && isWide(value) ? Number(BigInt.asIntN(32, BigInt(value as number | bigint))) : value
  if (!schema || typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((item) => narrowed(schema.kind === 'list' ? schema.element : undefined, item))
  const memberOf = (name: string) => (schema.kind === 'struct' ? schema.byName.get(name)?.schema : schema.element)
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, narrowed(memberOf(name), member as JsonValue)]))
}
