import { cloneJson } from '../../api/clone-json.js'
import type { JsonValue, UnknownObject } from '../../api/object.js'
import { isObject } from '../../api/patch/json.js'

/**
 * Deep-copies an object, except for the field sets in its managedFields. Those are often half of the object and are never modified.
 * The object may be the result of a patch, so its metadata can have any form.
 */
export function copyObject<T extends UnknownObject | JsonValue>(object: T): T {
  const value = object as JsonValue
  if (!isObject(value) || !isObject(value.metadata) || !Array.isArray(value.metadata.managedFields)) return cloneJson(object)
  // The empty list keeps the position of the field.
  const copy = cloneJson({ ...value, metadata: { ...value.metadata, managedFields: [] as JsonValue[] } })
  copy.metadata.managedFields = value.metadata.managedFields.map((entry) => (isObject(entry) ? { ...entry } : entry))
  return copy as JsonValue as T
}
