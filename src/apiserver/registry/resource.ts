/** Defines StoredResource, which exists once per resource, and ServedResource, which exists once per API version. */
import type { ResourceInfo } from '../../api/kinds.js'
import type { JsonValue, UnknownObject } from '../../api/object.js'
import type { JSONSchemaProps } from '../../api/types/apiextensions-v1.js'
import type { FieldError } from '../../api/status.js'
import type { KindRules } from '../../api/validation/kind-rules.js'
import type { Store } from '../../storage/store.js'
import type { Cacher } from '../cacher/cacher.js'
import type { Strategy } from './strategy.js'

/** Decodes the objects of one kind. It is built from a built-in schema or from a CRD. */
export interface ObjectCodec {
  /** Throws DecodeError. Calls `unknown` with the path of each member that the kind does not have. */
  decode(value: JsonValue, unknown?: (path: string) => void): UnknownObject
  /** An optional, stricter decoder for the result of a server-side apply. */
  decodeApplied?(value: JsonValue): UnknownObject
  applyDefaults(object: UnknownObject): void
  /** Checks the schema constraints that decoding does not, such as required fields, bounds and patterns. */
  validateShape?(object: UnknownObject, old: UnknownObject | undefined, of?: ShapeRequest): FieldError[]
}

export interface ShapeRequest {
  readonly subresource: string
  /** Receives warnings for invalid values that ratcheting allows in an update. */
  readonly warnings: string[]
  /** The validation errors found so far. */
  readonly known?: readonly FieldError[]
}

/** The storage of one resource, which its API versions share. */
export interface StoredResource {
  /** The key prefix, such as "/registry/pods/". */
  readonly prefix: string
  /** The store. With a conversion webhook, it converts objects to this version on read. */
  readonly store: Store
  readonly strategy: Strategy
  readonly cacher: Cacher
  /** Describes the storage version. */
  readonly info: ResourceInfo
  /** The served versions by apiVersion. */
  readonly versions: Map<string, ServedResource>
  /** Updates an object that was stored under an older schema. Returns undefined if it needs no change. */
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
  /** Changes whenever the CRD's schema or names change. */
  readonly hash: string
  read(): JSONSchemaProps
}

/** One API version of a resource. */
export interface ServedResource {
  /** The generation of the CRD that defines a custom resource. */
  readonly generation?: number | undefined
  /** True if the CRD that defines a custom resource is being deleted. */
  readonly isTerminating?: boolean
  readonly info: ResourceInfo
  readonly stored: StoredResource
  readonly codec: ObjectCodec
  /** Is set for a custom resource. */
  readonly schema?: CustomSchema
  /** Replaces the strategy's validation rules for this version. The rules still receive objects in the storage version. */
  readonly rules?: KindRules<UnknownObject>
  /** The Warning header for requests to this version. */
  readonly deprecationWarning?: string
  /** The JSON paths behind a custom resource's scale subresource. */
  readonly scale?: { readonly specReplicasPath: string; readonly statusReplicasPath: string; readonly labelSelectorPath?: string }
  /** Converts to and from the storage version. It is undefined for the storage version itself. */
  readonly conversion?: { toStored(object: UnknownObject): UnknownObject; fromStored(object: UnknownObject): UnknownObject }
}

/** Returns the key prefix of a built-in resource, which matches upstream's. */
export function storePrefix({ resource }: { resource: string }, strategy: Strategy): string {
  return `/registry/${strategy.storagePrefix ?? resource}/`
}

/** Returns the key prefix of a custom resource. */
export function customStorePrefix({ group, resource }: { group: string; resource: string }): string {
  return `/registry/${group}/${resource}/`
}

/** "namespace/name", or "name". */
export function objectKey(info: ResourceInfo, namespace: string, name: string): string {
  return info.namespaced ? `${namespace}/${name}` : name
}
