/** Sends requests with the headers of client-go, and fails on any response that a real client would treat as an error. */
import { finished, pipeline } from 'node:stream'
import { createGunzip, gunzipSync } from 'node:zlib'
import { encodeProtobuf, protobufType } from '../../src/api/codec/protobuf.js'
import { parseApiVersion } from '../../src/api/object.js'
import { kindSchema, type StructSchema } from '../../src/api/schema/schema.js'
import type { KeyPair } from '../../src/pki/certificates.js'
import { type ApiResponse, Caller, type RequestHeaders } from '../http2-caller.js'

export const json = 'application/json'
export const protobufFirst = `${protobufType},${json}`

export interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly [field: string]: unknown
}

export interface Body {
  readonly type: string
  readonly bytes: string | Uint8Array
}

export const asJson = (object: unknown, type = json): Body => ({ type, bytes: JSON.stringify(object) })
export const asMergePatch = (patch: unknown): Body => asJson(patch, 'application/merge-patch+json')
export const asStrategicPatch = (patch: unknown): Body => asJson(patch, 'application/strategic-merge-patch+json')
export const asApplyPatch = (object: Manifest): Body => asJson(object, 'application/apply-patch+yaml')

export function asProtobuf(object: Manifest): Body {
  const schema = kindSchema({ ...parseApiVersion(object.apiVersion), kind: object.kind }) as StructSchema
  return { type: protobufType, bytes: encodeProtobuf(schema, object) }
}

/** Returns the body of a response without its compression. */
export function contentOf({ headers, body }: ApiResponse): Buffer {
  return headers['content-encoding'] === 'gzip' ? gunzipSync(body()) : body()
}

export interface Identity {
  readonly userAgent: string
  readonly credential: string | KeyPair
  /** The Accept header of most requests. */
  readonly accept: string
}

export interface Watcher {
  /** Receives the bytes without their compression. */
  onData(chunk: Buffer): void
  onEnd(): void
}

export class Client {
  readonly caller: Caller
  readonly #headers: RequestHeaders

  constructor(
    readonly url: string,
    readonly identity: Identity,
    connections = 1,
  ) {
    this.caller = new Caller(url, identity.credential, connections)
    this.#headers = { 'user-agent': identity.userAgent, accept: identity.accept, 'accept-encoding': 'gzip' }
  }

  get(path: string, accept = this.identity.accept, expectedStatus?: number): Promise<ApiResponse> {
    return this.#send('GET', path, { accept }, undefined, expectedStatus)
  }

  write(method: 'POST' | 'PUT' | 'PATCH' | 'DELETE', path: string, { type, bytes }: Body): Promise<ApiResponse> {
    return this.#send(method, path, { 'content-type': type }, bytes)
  }

  async read<T>(path: string): Promise<T> {
    return JSON.parse(contentOf(await this.get(path, json)).toString()) as T
  }

  /** Resolves when the watch is established, with a function that ends it. */
  watch(path: string, { onData, onEnd }: Watcher, accept = this.identity.accept): Promise<() => void> {
    return new Promise((resolve, reject) => {
      const stream = this.caller.open('GET', path, { ...this.#headers, accept })
      stream.on('error', reject)
      stream.once('response', (headers) => {
        if (headers[':status'] !== 200) return reject(new Error(`GET ${path} returned ${headers[':status']}`))
        // The pipeline passes any error on to `content`.
        const content = headers['content-encoding'] === 'gzip' ? pipeline(stream, createGunzip(), () => undefined) : stream
        finished(content.on('data', onData), { writable: false }, onEnd)
        resolve(() => stream.destroy())
      })
    })
  }

  async #send(method: string, path: string, headers: RequestHeaders, body?: Body['bytes'], expectedStatus?: number): Promise<ApiResponse> {
    const response = await this.caller.send(method, path, { ...this.#headers, ...headers }, body)
    const { status } = response
    if (expectedStatus ? status === expectedStatus : status >= 200 && status < 300) return response
    throw new Error(`${method} ${path} returned ${status}: ${contentOf(response).toString().slice(0, 500)}`)
  }
}
