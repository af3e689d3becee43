/** Implements Client on any transport by building paths and encoding JSON. */
import { stringifyJson } from '../api/codec/exact-json.js'
import { apiVersionOf, type GroupVersionResource, type KubeObject } from '../api/object.js'
import { StatusError } from '../api/status.js'
import type { Status } from '../api/types/meta-v1.js'
import {
  type Client,
  ConnectionError,
  type DeleteOptions,
  type ListOptions,
  type ListResult,
  type Patch,
  type ResourceClient,
  type Transport,
  type TransportRequest,
  type TransportResponse,
  type WatchEvent,
  type WatchOptions,
  type WriteOptions,
} from './client.js'
import { splitLines } from './lines.js'
import type { ParsedEvent, SharedEvents } from './shared-events.js'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export interface RestClientOptions {
  readonly userAgent?: string
  /** If set, it parses the events of all watches. */
  readonly sharedEvents?: SharedEvents | undefined
}

export function restClient(transport: Transport, { userAgent = 'quorate', sharedEvents }: RestClientOptions = {}): Client {
  return {
    resource: <T extends KubeObject>(of: GroupVersionResource, { metadataOnly = false } = {}): ResourceClient<T> =>
      new RestResource<T>(transport, of, { userAgent, sharedEvents, metadataOnly }),
    raw: (request) => transport.request({ ...request, headers: { 'user-agent': userAgent, ...request.headers } }),
    withUserAgent: (name) => restClient(transport, { userAgent: name, sharedEvents }),
    close: () => transport.close(),
  }
}

const json = 'application/json'
const metadataJson = (as: string) => `${json};as=${as};g=meta.k8s.io;v=v1,${json}`

const patchTypes: Readonly<Record<Patch['type'], string>> = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
}

class RestResource<T extends KubeObject> implements ResourceClient<T> {
  readonly #transport: Transport
  readonly #base: string
  readonly #userAgent: string
  readonly #sharedEvents: SharedEvents | undefined
  /** The Accept headers for lists and for all other requests. */
  readonly #accept: { readonly list: string; readonly object: string }

  constructor(
    transport: Transport,
    readonly of: GroupVersionResource,
    { userAgent, sharedEvents, metadataOnly }: { userAgent: string; sharedEvents: SharedEvents | undefined; metadataOnly: boolean },
  ) {
    this.#accept = metadataOnly
      ? { list: metadataJson('PartialObjectMetadataList'), object: metadataJson('PartialObjectMetadata') }
      : { list: json, object: json }
    this.#transport = transport
    this.#userAgent = userAgent
    this.#sharedEvents = sharedEvents
    this.#base = of.group === '' ? `/api/${of.version}` : `/apis/${apiVersionOf(of)}`
  }

  get(namespace: string, name: string, options: { resourceVersion?: string; signal?: AbortSignal } = {}): Promise<T> {
    return this.#send<T>('GET', this.#path(namespace, name), { resourceVersion: options.resourceVersion }, undefined, options.signal)
  }

  async list(options: ListOptions = {}): Promise<ListResult<T>> {
    const { signal, namespace, ...query } = options
    const request = this.#request('GET', this.#path(namespace ?? ''), query, undefined, signal)
    const list = parseResponse<{
      items: T[] | null
      metadata: { resourceVersion?: string; continue?: string; remainingItemCount?: number }
    }>(await this.#transport.request({ ...request, headers: { ...request.headers, accept: this.#accept.list } }))
    const { resourceVersion = '', continue: next, remainingItemCount } = list.metadata
    return {
      items: list.items ?? [],
      resourceVersion,
      ...(next ? { continue: next } : {}),
      ...(remainingItemCount === undefined ? {} : { remainingItemCount }),
    }
  }

  async *watch(options: WatchOptions): AsyncIterable<WatchEvent<T>> {
    for await (const events of this.watchBatches(options)) yield* events
  }

  async *watchBatches(options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]> {
    const { signal, namespace, ...query } = options
    const request = this.#request('GET', this.#path(namespace ?? ''), { ...query, watch: true }, undefined, signal)
    const { status, body } = await this.#transport.stream(request)
    if (status !== 200) {
      const chunks: Uint8Array[] = []
      for await (const chunk of body) chunks.push(chunk)
      throw statusErrorOf(status, chunks.map((chunk) => decoder.decode(chunk)).join(''))
    }
    for await (const lines of splitLines(body)) {
      const events: WatchEvent<T>[] = []
      for (const line of lines) {
        const event = this.#sharedEvents?.parse(line) ?? (JSON.parse(line) as ParsedEvent)
        if (event.type === 'ERROR') {
          if (events.length > 0) yield events
          throw new StatusError(event.object as Status)
        }
        events.push(event as WatchEvent<T>)
      }
      yield events
    }
  }

  create(object: T, options: WriteOptions = {}): Promise<T> {
    const namespace = object.metadata?.namespace ?? ''
    const created = this.#send<T>('POST', this.#path(namespace), writeQuery(options), object, options.signal)
    return namespace ? created : created.catch((error: unknown) => Promise.reject(withNamespaceHint(error, this.of)))
  }

  update(object: T, options: WriteOptions = {}): Promise<T> {
    return this.#send<T>('PUT', this.#pathOf(object), writeQuery(options), object, options.signal)
  }

  updateStatus(object: T, options: WriteOptions = {}): Promise<T> {
    return this.#send<T>('PUT', `${this.#pathOf(object)}/status`, writeQuery(options), object, options.signal)
  }

  patch(namespace: string, name: string, patch: Patch, options: WriteOptions & { subresource?: string } = {}): Promise<T> {
    const path = this.#path(namespace, name) + (options.subresource ? `/${options.subresource}` : '')
    const query = { ...writeQuery(options), ...(patch.type === 'apply' && patch.force ? { force: true } : {}) }
    return this.#send<T>('PATCH', path, query, patch.body, options.signal, patchTypes[patch.type])
  }

  async delete(namespace: string, name: string, options: DeleteOptions = {}): Promise<void> {
    await this.#send('DELETE', this.#path(namespace, name), {}, deleteBody(options))
  }

  async deleteCollection(options: ListOptions, deletion: DeleteOptions = {}): Promise<void> {
    const { signal, namespace, ...query } = options
    await this.#send('DELETE', this.#path(namespace ?? ''), query, deleteBody(deletion), signal)
  }

  createSubresource<B, R>(namespace: string, name: string, subresource: string, body: B, options: WriteOptions = {}): Promise<R> {
    return this.#send<R>('POST', `${this.#path(namespace, name)}/${subresource}`, writeQuery(options), body, options.signal)
  }

  #pathOf({ metadata }: KubeObject): string {
    return this.#path(metadata.namespace ?? '', metadata.name)
  }

  #path(namespace: string, name?: string): string {
    const where = namespace
      ? `${this.#base}/namespaces/${encodeURIComponent(namespace)}/${this.of.resource}`
      : `${this.#base}/${this.of.resource}`
    return name === undefined ? where : `${where}/${encodeURIComponent(name)}`
  }

  #request(
    method: TransportRequest['method'],
    path: string,
    query: Query,
    body: unknown,
    signal?: AbortSignal,
    type = json,
  ): TransportRequest {
    const headers: Record<string, string> = { accept: this.#accept.object, 'user-agent': this.#userAgent }
    if (body !== undefined) headers['content-type'] = type
    return {
      method,
      path: path + queryText(query),
      headers,
      ...(body === undefined ? {} : { body: encoder.encode(stringifyJson(body)) }),
      ...(signal ? { signal } : {}),
    }
  }

  async #send<R>(
    method: TransportRequest['method'],
    path: string,
    query: Query,
    body?: unknown,
    signal?: AbortSignal,
    type?: string,
  ): Promise<R> {
    const response = await this.#transport.request(this.#request(method, path, query, body, signal, type))
    return parseResponse<R>(response)
  }
}

/** A namespaced resource has no path without a namespace, and the server's error does not mention one. */
function withNamespaceHint(error: unknown, { resource }: GroupVersionResource): unknown {
  if (!(error instanceof StatusError) || (error.code !== 404 && error.code !== 405)) return error
  return new StatusError({ ...error.status, message: `${error.message} (if ${resource} are namespaced, set metadata.namespace)` })
}

type Query = Readonly<Record<string, string | number | boolean | undefined>>

/** Returns the parsed body of a successful response. Throws StatusError otherwise. */
export function parseResponse<R>({ status, body }: TransportResponse): R {
  const text = decoder.decode(body)
  if (status < 200 || status > 299) throw statusErrorOf(status, text)
  return JSON.parse(text) as R
}

/** client-go's reasons for error responses that contain no Status. */
const reasonsByCode: Readonly<Record<number, string>> = {
  400: 'BadRequest',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'NotFound',
  405: 'MethodNotAllowed',
  409: 'Conflict',
  429: 'TooManyRequests',
  503: 'ServiceUnavailable',
  504: 'Timeout',
}

/** client-go's messages, which appear in events and conditions. */
const messagesByCode: Readonly<Record<number, string>> = {
  400: 'the server rejected our request for an unknown reason',
  401: 'the server has asked for the client to provide credentials',
  404: 'the server could not find the requested resource',
  405: 'the server does not allow this method on the requested resource',
  409: 'the server reported a conflict',
  429: 'the server has received too many requests and has asked us to try again later',
  503: 'the server is currently unable to handle the request',
  504: 'the server was unable to return a response in the time allotted, but may still be processing the request',
}

/** Returns the error for a response that is not a success. */
export function statusErrorOf(code: number, text: string): Error {
  try {
    const status = JSON.parse(text) as Status
    if (status.kind === 'Status') return new StatusError(status)
  } catch {
    // The body is not JSON. It may be a proxy's error page or a truncated response.
  }
  if (code === 0) return new ConnectionError(text)
  return new StatusError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    code,
    reason: reasonsByCode[code] ?? '',
    message: messagesByCode[code] ?? `the server returned HTTP ${code}: ${text.slice(0, 200)}`,
  })
}

function writeQuery({ dryRun, fieldManager, fieldValidation }: WriteOptions): Query {
  return { dryRun: dryRun ? 'All' : undefined, fieldManager, fieldValidation }
}

function deleteBody({ dryRun, ...options }: DeleteOptions): unknown {
  return { kind: 'DeleteOptions', apiVersion: 'v1', ...options, ...(dryRun ? { dryRun: ['All'] } : {}) }
}

function queryText(query: Query): string {
  let text = ''
  for (const [key, value] of Object.entries(query)) {
    if (value === undefined || value === '') continue
    text += `${text === '' ? '?' : '&'}${key}=${encodeURIComponent(String(value))}`
  }
  return text
}
