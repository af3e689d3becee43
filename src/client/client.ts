/**
 * Defines the API client that components and SDK users call, and the transport that carries its requests. There are two transports: HTTPS,
 * and direct calls to an API server in the same process.
 */
import type { GroupVersionResource, KubeObject, TypedResource } from '../api/object.js'

/**
 * A Client sends requests to the API server. A rejected request throws an error named `StatusError`, which has the properties `code`,
 * `reason` and `status`. A lost connection throws an error named `ConnectionError`.
 */
export interface Client {
  /**
   * Returns a client for an entry of `resources`. With `metadataOnly`, the returned objects contain only their metadata
   * (PartialObjectMetadata), which is cheaper to transfer and parse.
   */
  resource<T extends KubeObject>(of: TypedResource<T>, options?: { readonly metadataOnly?: boolean }): ResourceClient<T>
  /** Returns a client for any resource, including a custom resource. Pass the type of its objects as `T`. */
  resource<T extends KubeObject>(of: GroupVersionResource, options?: { readonly metadataOnly?: boolean }): ResourceClient<T>
  /** Accepts a type in which `metadata` is optional, as it is in the types of @kubernetes/client-node. */
  resource<T extends { metadata?: object }>(
    of: GroupVersionResource,
    options?: { readonly metadataOnly?: boolean },
  ): ResourceClient<T & KubeObject>
  /** Sends a request to any path, such as `/healthz`. It resolves to the response even if the status is an error. */
  raw(request: TransportRequest): Promise<TransportResponse>
  /** Returns a client with another user agent, which is also the default field manager. Both clients share one connection. */
  withUserAgent(userAgent: string): Client
  /** Closes the connection, so later requests fail. */
  close(): Promise<void>
}

/** A ResourceClient reads and writes the objects of one resource. For a cluster-scoped resource, pass `''` as the namespace. */
export interface ResourceClient<T extends KubeObject> {
  /** Identifies the resource. */
  readonly of: GroupVersionResource
  /** Returns an object. If it does not exist, this throws a `StatusError` with the reason `NotFound`. */
  get(namespace: string, name: string, options?: { resourceVersion?: string; signal?: AbortSignal }): Promise<T>
  /** Returns the objects that match the options. */
  list(options?: ListOptions): Promise<ListResult<T>>
  /**
   * Yields events until the server ends the watch or the signal is aborted. It throws if the connection is lost or the server sends an
   * ERROR event.
   */
  watch(options: WatchOptions): AsyncIterable<WatchEvent<T>>
  /** Works like `watch`, but yields events that arrive together as one array. This is faster for a busy watch. */
  watchBatches(options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]>
  /** Creates an object in the namespace given by its metadata, and returns the stored object. */
  create(object: T | ObjectInput<T>, options?: WriteOptions): Promise<T>
  /** Replaces an object, and returns the stored object. */
  update(object: T | ObjectInput<T>, options?: WriteOptions): Promise<T>
  /** Replaces an object's status, and returns the stored object. */
  updateStatus(object: T | ObjectInput<T>, options?: WriteOptions): Promise<T>
  /** Patches an object, or the subresource named by `options.subresource`, and returns the result. */
  patch(namespace: string, name: string, patch: Patch, options?: WriteOptions & { subresource?: string }): Promise<T>
  /** Deletes an object. It does not wait for finalizers or graceful termination. */
  delete(namespace: string, name: string, options?: DeleteOptions): Promise<void>
  /** Deletes all objects that match `options`. */
  deleteCollection(options: ListOptions, deletion?: DeleteOptions): Promise<void>
  /** Posts `body` to a subresource, such as a pod's `eviction` or a ServiceAccount's `token`, and returns the response. */
  createSubresource<B, R>(namespace: string, name: string, subresource: string, body: B, options?: WriteOptions): Promise<R>
}

/** Accepts the types of @kubernetes/client-node, in which more fields are optional and an enum is any string. */
type ObjectInput<T> = T extends string ? string : T extends object ? { [Key in keyof T]?: ObjectInput<T[Key]> } : T

/** These options select the objects of a list. */
export interface ListOptions {
  /** Restricts the request to one namespace. Defaults to all namespaces. */
  readonly namespace?: string
  /** Selects objects by their labels, such as `app=web`. */
  readonly labelSelector?: string
  /** Selects objects by their fields, such as `spec.nodeName=node-1`. */
  readonly fieldSelector?: string
  /** Sets the maximum number of objects in a page. */
  readonly limit?: number
  /** Requests the next page. Pass the `continue` token of the previous page. */
  readonly continue?: string
  /** Sets the version to list at, or to watch from. A watch without it starts with an ADDED event for each existing object. */
  readonly resourceVersion?: string
  /** Specifies whether the result must be at exactly `resourceVersion`, or may be newer. */
  readonly resourceVersionMatch?: 'Exact' | 'NotOlderThan'
  /** Cancels the request. */
  readonly signal?: AbortSignal
}

/** These options select the objects and the events of a watch. */
export interface WatchOptions extends Omit<ListOptions, 'limit' | 'continue'> {
  /** If true, the server may send BOOKMARK events. */
  readonly allowWatchBookmarks?: boolean
  /** If true, the watch starts with the existing objects. It requires `resourceVersionMatch: 'NotOlderThan'`. */
  readonly sendInitialEvents?: boolean
  /** Asks the server to end the watch after this many seconds. */
  readonly timeoutSeconds?: number
}

/** A ListResult is one page of a list, or the whole list if the request had no limit. */
export interface ListResult<T> {
  /** Holds the objects. */
  readonly items: T[]
  /** Identifies the state that was listed. Watch from this version to receive all later changes. */
  readonly resourceVersion: string
  /** Holds the token for the next page. It is absent on the last page. */
  readonly continue?: string
  /** Counts the objects in later pages, if the server knows their number. */
  readonly remainingItemCount?: number
}

/** A WatchEvent reports a change to an object. There is no ERROR type, because `watch` throws those events as a `StatusError`. */
export type WatchEvent<T> = { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: T }

/** These options apply to create, update and patch requests. */
export interface WriteOptions {
  /** If true, the server validates the request but stores nothing. */
  readonly dryRun?: boolean
  /** Names the manager in `managedFields`. Server-side apply requires it. */
  readonly fieldManager?: string
  /** Specifies how the server treats unknown or duplicate fields. Defaults to `Warn`. */
  readonly fieldValidation?: 'Ignore' | 'Warn' | 'Strict'
  /** Cancels the request. */
  readonly signal?: AbortSignal
}

/** These options apply to delete requests. */
export interface DeleteOptions {
  /** Sets the time that the object has to terminate. Zero deletes it immediately. */
  readonly gracePeriodSeconds?: number
  /** Specifies whether and when the garbage collector deletes the object's dependents. */
  readonly propagationPolicy?: 'Orphan' | 'Background' | 'Foreground'
  /** Makes the request fail with a conflict unless the object has this UID and resource version. */
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string }
  /** If true, the server validates the request but deletes nothing. */
  readonly dryRun?: boolean
}

/**
 * A Patch is a JSON Patch, a JSON merge patch, a strategic merge patch or a server-side apply. With `force`, an apply takes over fields
 * from other managers.
 */
export type Patch =
  | { readonly type: 'json'; readonly body: readonly unknown[] }
  | { readonly type: 'merge'; readonly body: unknown }
  | { readonly type: 'strategic'; readonly body: unknown }
  | { readonly type: 'apply'; readonly body: unknown; readonly force?: boolean }

/** A Transport carries a client's requests to an API server. */
export interface Transport {
  /** Sends a request and resolves to the complete response. */
  request(request: TransportRequest): Promise<TransportResponse>
  /** Sends a request whose response is read as it arrives, such as a watch. Aborting the signal cancels it. */
  stream(request: TransportRequest): Promise<TransportStream>
  /** Closes the connection, so later requests fail. */
  close(): Promise<void>
}

/** A TransportRequest is an HTTP request to the API server. */
export interface TransportRequest {
  /** Sets the HTTP method. */
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  /** Sets the path and the query string, such as `/api/v1/pods?limit=5`. */
  readonly path: string
  /** Sets the request headers. Use lowercase names. */
  readonly headers?: Readonly<Record<string, string>>
  /** Sets the request body. */
  readonly body?: Uint8Array
  /** Cancels the request. */
  readonly signal?: AbortSignal
  /** Limits the time to wait for a response, in milliseconds. */
  readonly timeoutMs?: number
}

/** A TransportResponse is a complete HTTP response from the API server. */
export interface TransportResponse {
  /** Holds the HTTP status code. */
  readonly status: number
  /** Holds the response headers, with lowercase names. */
  readonly headers: Readonly<Record<string, string>>
  /** Holds the response body. */
  readonly body: Uint8Array
}

/** A TransportStream is an HTTP response whose body is read as it arrives. */
export interface TransportStream {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: AsyncIterable<Uint8Array>
}

/** No response arrived, because the connection was refused, was reset or timed out. A write may still have been applied. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError'
}

/** The request did not reach a handler, so it is safe to send again, even if it is a write. */
export class NotSent extends ConnectionError {}

/** The response did not arrive in time, although the connection was not lost. The server may still respond to other requests. */
export class TimedOut extends ConnectionError {}
