/** What the server serves: a stored resource once, each version of it as a view. */
import type { ResourceInfo } from '../../api/kinds.js'
import type { JsonValue, UnknownObject } from '../../api/object.js'
import type { JSONSchemaProps } from '../../api/types/apiextensions-v1.js'
import type { FieldError } from '../../api/status.js'
import type { KindRules } from '../../api/validation/kind-rules.js'
import type { Store } from '../../storage/store.js'
import type { Cacher } from '../cacher/cacher.js'
import type { Strategy } from './strategy.js'

/** How objects of one kind are read from a request. Built-in kinds have theirs from the schema, custom ones from their definition. */
export interface ObjectCodec {
  /** Throws DecodeError. Calls `unknown` with the path of each member that the kind does not have. */
  decode(value: JsonValue, unknown?: (path: string) => void): UnknownObject
  /** What an apply has made is judged more strictly, where this is there. */
  decodeApplied?(value: JsonValue): UnknownObject
  applyDefaults(object: UnknownObject): void
  /** Rules of shape that decoding does not check: required members, bounds, patterns. */
  validateShape?(object: UnknownObject, old: UnknownObject | undefined, of?: ShapeRequest): FieldError[]
}

export interface ShapeRequest {
  readonly subresource: string
  /** Gets what an update may keep although it would be refused in a new object. */
  readonly warnings: string[]
  /** What is known to be wrong with it already. */
  readonly known?: readonly FieldError[]
}

/** One resource as it lies in the store. */
export interface StoredResource {
  /** "/registry/pods/" */
  readonly prefix: string
  /** Where it lies; where a webhook converts it, as this version sees it. */
  readonly store: Store
  readonly strategy: Strategy
  readonly cacher: Cacher
  /** The version that the store has. */
  readonly info: ResourceInfo
  /** Every version that is served of it, by apiVersion. */
  readonly versions: Map<string, ServedResource>
  /** An object of the store as it is kept now, when it was written under an older definition; else undefined. */
  readonly normalize?: (object: UnknownObject, value?: Uint8Array) => UnknownObject | undefined
  /** Holds every version of a custom resource, served or not, by apiVersion. */
  readonly defined?: ReadonlyMap<string, ServedResource>
  readonly webhook?: ConversionWebhook
}

/** The conversion webhook of a custom resource, as one of its versions uses it. No method modifies its argument. */
export interface ConversionWebhook {
  /** Returns the object in the given version, without pruning or defaulting it. */
  convert(object: UnknownObject, apiVersion: string): Promise<UnknownObject>
  /** Converts the object to the storage version and back. */
  roundTrip(object: UnknownObject): Promise<RoundTrip>
  /** Returns the stored object in the version that it was stored in. */
  readStored(key: string): Promise<UnknownObject | undefined>
}

/** A conversion can add or lose fields, so the result of a write can differ from the object that was written. */
export interface RoundTrip {
  /** Holds the object in the storage version. */
  readonly stored: UnknownObject
  /** Holds the object as a later read returns it. */
  readonly read: UnknownObject
}

export interface CustomSchema {
  /** Another one when the schema, or a name, has changed. */
  readonly hash: string
  read(): JSONSchemaProps
}

/** One version of it as clients see it. */
export interface ServedResource {
  readonly info: ResourceInfo
  readonly stored: StoredResource
  readonly codec: ObjectCodec
  /** Of a custom resource. */
  readonly schema?: CustomSchema
  /** For what is written through this version, in place of the strategy's: judged in the stored form as well. */
  readonly rules?: KindRules<UnknownObject>
  /** Said in a Warning header to whoever uses this version. */
  readonly deprecationWarning?: string
  /** Where a custom resource has what its scale shows (JSON paths). */
  readonly scale?: { readonly specReplicasPath: string; readonly statusReplicasPath: string; readonly labelSelectorPath?: string }
  /** Between this version and the stored one; undefined when they are the same. */
  readonly conversion?: { toStored(object: UnknownObject): UnknownObject; fromStored(object: UnknownObject): UnknownObject }
}

/** Where a built-in resource lies in the store: under its own name, or where upstream has always kept it. */
export function storePrefix({ resource }: { resource: string }, strategy: Strategy): string {
  return `/registry/${strategy.storagePrefix ?? resource}/`
}

/** Where a custom resource lies in the store. */
export function customStorePrefix({ group, resource }: { group: string; resource: string }): string {
  return `/registry/${group}/${resource}/`
}

/** "namespace/name", or "name". */
export function objectKey(info: ResourceInfo, namespace: string, name: string): string {
  return info.namespaced ? `${namespace}/${name}` : name
}
