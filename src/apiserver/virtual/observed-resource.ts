import type { UnknownObject } from '../../api/object.js'

/** A resource that is not stored. It maps each name to a function that computes the object on every read. */
export type ObservedResource = ReadonlyMap<string, () => Promise<UnknownObject>>
