import type { ObjectMeta } from './types/meta-v1.js'

/** A KubeObject is any API object in its JSON form, in which timestamps and quantities are strings. */
export interface KubeObject {
  /** Names the API group and version, such as `apps/v1`. */
  apiVersion?: string
  /** Names the object's kind, such as `Deployment`. */
  kind?: string
  /** Holds the object's name, namespace, labels and other standard metadata. */
  metadata: ObjectMeta
}

/** An object whose fields are not known to the compiler (custom resources, patches under way). */
export type JsonObject = { [key: string]: JsonValue }
export type JsonValue = string | number | bigint | boolean | null | JsonValue[] | JsonObject
export type UnknownObject = KubeObject & { [key: string]: unknown }

/** A GroupVersionResource identifies a resource that the API server serves. */
export interface GroupVersionResource {
  /** Names the API group, such as `apps`. The core group is `''`. */
  readonly group: string
  /** Names the API version, such as `v1`. */
  readonly version: string
  /** Names the resource in lowercase plural form, such as `deployments`. */
  readonly resource: string
}

/** A TypedResource identifies a resource and gives TypeScript the type of its objects. */
export interface TypedResource<T extends KubeObject> extends GroupVersionResource {
  /** Carries the type for the compiler. It does not exist at run time. */
  readonly objectType?: T
}

export interface GroupVersionKind {
  readonly group: string
  readonly version: string
  readonly kind: string
}

/** Returns "v1" for the core group and "group/version" for others. */
export function apiVersionOf(of: { readonly group: string; readonly version: string }): string {
  return of.group === '' ? of.version : `${of.group}/${of.version}`
}

/** Formats a kind for messages, as in "apps/v1, Kind=Deployment" or "/v1, Kind=Pod". */
export function versionKind(apiVersion: string, kind: string): string {
  return `${apiVersion.includes('/') ? '' : '/'}${apiVersion}, Kind=${kind}`
}

/** "apps/v1" → { group: "apps", version: "v1" }; "v1" → core. */
export function parseApiVersion(apiVersion: string): { group: string; version: string } {
  const slash = apiVersion.indexOf('/')
  return slash < 0 ? { group: '', version: apiVersion } : { group: apiVersion.slice(0, slash), version: apiVersion.slice(slash + 1) }
}

/** "namespace/name", or "name" for a cluster-scoped object: the key of informers and work queues. */
export function keyOf(object: KubeObject): string {
  const { namespace, name } = object.metadata
  return namespace ? `${namespace}/${name}` : (name ?? '')
}

export function splitKey(key: string): { namespace: string; name: string } {
  const slash = key.indexOf('/')
  return slash < 0 ? { namespace: '', name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) }
}
