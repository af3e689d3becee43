import type { JsonObject, JsonValue } from '../object.js'

export function isObject(value: JsonValue | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Sets an own property, even if the key is "__proto__". */
export function setMember(object: JsonObject, key: string, value: JsonValue): void {
  if (key === '__proto__') Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true })
  else object[key] = value
}

/**
 * The reason that a patch failed:
 * - 'malformed': the patch is invalid (400).
 * - 'unprocessable': the patch does not apply to the object (422).
 * - 'too large': the patch exceeds a limit (413).
 * - 'unexplained': upstream assigns no status code (500).
 */
export type PatchErrorReason = 'malformed' | 'unprocessable' | 'too large' | 'unexplained'

/** A patch that cannot be applied. */
export class PatchError extends Error {
  override readonly name = 'PatchError'
  constructor(
    message: string,
    readonly error: PatchErrorReason = 'malformed',
  ) {
    super(message)
  }
}
