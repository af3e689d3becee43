/** Normalizes an object to the form in which it is stored. */
import type { UnknownObject } from '../../api/object.js'
import { withQuantityFormsOf } from '../../api/quantity-forms.js'
import { kindCodec } from '../../api/scheme.js'
import { copyObject } from './copy-object.js'
import type { ServedResource } from './resource.js'

/** The client or a mutator can have used another version, so a custom resource is pruned and defaulted for the storage version. */
export function asStored({ stored }: ServedResource, object: UnknownObject): UnknownObject {
  clearEmptyLists({ stored }, object)
  if (!stored.defined || stored.webhook) return object
  // With one version, only the null status that an apply can leave needs pruning.
  if (stored.defined.size === 1 && object.status !== null) return object
  return stored.normalize?.(object) ?? object
}

/** With the conversion strategy None, a write sees only the stored fields that its own version has, and therefore drops the others. */
export function asSeenByWrite({ info, conversion }: ServedResource, object: UnknownObject): UnknownObject {
  return conversion && info.typeId === 'custom' ? conversion.toStored(conversion.fromStored(copyObject(object))) : object
}

/** Returns the old object for a comparison with the new one, in which an equal quantity in another form is no change. */
export function asCompared({ stored }: ServedResource, old: UnknownObject, object: UnknownObject): UnknownObject {
  const schema = stored.info.typeId === 'custom' ? undefined : kindCodec(stored.info)?.schema
  return schema ? withQuantityFormsOf(schema, old, object) : old
}

export function defaultAgain({ stored }: ServedResource, object: UnknownObject): void {
  if (stored.strategy.isDefaultedTwice) kindCodec(stored.info)?.applyDefaults(object)
}

export function clearEmptyLists({ stored }: Pick<ServedResource, 'stored'>, object: UnknownObject): void {
  if (stored.info.typeId !== 'custom') kindCodec(stored.info)?.toStored?.(object)
}
