/**
 * Serves /openapi/v2 and /openapi/v3. Documents are built on demand and cached in compressed form until the served resources change.
 * Clients cache v3 documents by the hash in the URL, so the content for a hash must never change.
 */
import { stringifyJson } from '../api/codec/exact-json.js'
import { documentV3, documentV2, partsV3 } from '../api/openapi/documents.js'
import { encodeOpenApiV3 } from '../api/openapi/protobuf-v3.js'
import { encodeOpenApiV2 } from '../api/openapi/protobuf-v2.js'
import { notAcceptable } from '../api/status.js'
import { fingerprint } from '../base/fingerprint.js'
import { type DocumentPart, withPart } from './aggregation/document-part.js'
import type { RemoteApis } from './aggregation/remote-apis.js'
import type { ApiRequest, Headers, Responder } from './handler.js'
import type { ServedResource } from './registry/resource.js'
import type { Resources } from './resources.js'

export interface Compression {
  gzip(bytes: Uint8Array): Uint8Array
  gunzip(bytes: Uint8Array): Uint8Array
}

export interface OpenApiDeps {
  /** The aggregated APIs, whose documents are included. */
  readonly remotes: RemoteApis
  readonly resources: Resources
  readonly gitVersion: string
  /** If this is undefined, documents are cached and sent uncompressed. */
  readonly compression?: Compression
}

const encoder = new TextEncoder()
const root = '/openapi/v3'
const protobufTwo = 'application/com.github.proto-openapi.spec.v2.v1.0+protobuf'
const protobufThree = 'application/com.github.proto-openapi.spec.v3.v1.0+protobuf'
type Form = 'json' | 'protobuf'
const formsTwo = formsWith(protobufTwo)
const formsThree = formsWith(protobufThree)

/** Maps the accepted media types to formats. The legacy protobuf type contains "@", which is invalid in a media type. */
function formsWith(protobuf: string): ReadonlyMap<string, Form> {
  return new Map<string, Form>([
    ['application/json', 'json'],
    ['application/*', 'json'],
    ['*/*', 'json'],
    [protobuf, 'protobuf'],
    [protobuf.replace('.v1.0', '@v1.0'), 'protobuf'],
  ])
}

/** The suffix of the cache keys for protobuf documents. */
const protobufSuffix = ' protobuf'

interface CachedDocument {
  readonly hash: string
  readonly bytes: Uint8Array
}

export class OpenApi {
  readonly #deps: OpenApiDeps
  readonly #documents = new Map<string, CachedDocument>()

  constructor(deps: OpenApiDeps) {
    this.#deps = deps
    deps.resources.onChange(() => this.#forgetStale())
  }

  /** Returns false if the path is not an OpenAPI path. */
  serve(request: ApiRequest, responder: Responder): boolean {
    const { path } = request
    if (path === '/openapi/v2') this.#serveTwo(request, responder)
    else if (path === root) this.#serveIndex(responder)
    else if (path.startsWith(`${root}/`)) return this.#serveThree(path.slice(root.length + 1), request, responder)
    else return false
    return true
  }

  #serveTwo(request: ApiRequest, responder: Responder): void {
    const form = formOf(request, formsTwo)
    const served = this.#deps.resources.shown()
    const { remotes, gitVersion } = this.#deps
    const parts = remotes.all.flatMap((api) => remotes.discoveryOf(api)?.documentPart ?? [])
    const hash = this.#hashOf(['v2', ...parts.map((part) => part.hash)].join(' '), served)
    const document = () =>
      parts.reduce((whole, { text }) => withPart(whole, JSON.parse(text) as DocumentPart), documentV2(served, apiLevel(gitVersion)))
    const kept = this.#cached(`v2/${form}`, hash, () =>
      form === 'json' ? encoder.encode(stringifyJson(document())) : encodeOpenApiV2(document()),
    )
    const type = form === 'json' ? 'application/json' : protobufTwo
    this.#respond(request, responder, kept, { 'content-type': type, 'cache-control': 'no-cache, private', vary: 'Accept-Encoding, Accept' })
  }

  #serveIndex(responder: Responder): void {
    const paths: Record<string, { serverRelativeURL: string }> = {}
    for (const [path, { resources }] of this.#parts())
      paths[path] = { serverRelativeURL: `${root}/${path}?hash=${this.#hashOf(path, resources)}` }
    for (const api of this.#deps.remotes.all) {
      const serverRelativeURL = this.#deps.remotes.discoveryOf(api)?.openApiUrl
      if (serverRelativeURL) paths[`apis/${api.group}/${api.version}`] = { serverRelativeURL }
    }
    responder.respond(200, { 'content-type': 'application/json', 'cache-control': 'no-cache, private' }, [
      encoder.encode(`${JSON.stringify({ paths })}\n`),
    ])
  }

  #serveThree(path: string, request: ApiRequest, responder: Responder): boolean {
    const part = this.#parts().get(path)
    if (!part) return false
    const form = formOf(request, formsThree)
    const hash = this.#hashOf(path, part.resources)
    const asked = request.query.get('hash')
    if (asked !== null && asked !== hash) {
      responder.respond(301, { location: `${root}/${path}?hash=${hash}`, 'cache-control': 'no-cache, private' }, [])
      return true
    }
    const kept = this.#cached(form === 'json' ? path : path + protobufSuffix, hash, () => {
      const document = documentV3(part, apiLevel(this.#deps.gitVersion))
      return form === 'json' ? encoder.encode(stringifyJson(document)) : encodeOpenApiV3(document)
    })
    const caching = asked === hash ? 'public, immutable' : 'no-cache, private'
    const expires: Headers = asked === hash ? { expires: 'Fri, 31 Dec 9999 23:59:59 GMT' } : {}
    this.#respond(request, responder, kept, {
      'content-type': form === 'json' ? 'application/json' : protobufThree,
      'cache-control': caching,
      vary: 'Accept-Encoding, Accept',
      ...expires,
    })
    return true
  }

  #respond(request: ApiRequest, responder: Responder, { hash, bytes }: CachedDocument, headers: Headers): void {
    const tagged: Headers = { ...headers, etag: `"${hash}"` }
    if (request.credentials.header('if-none-match')?.includes(hash)) return responder.respond(304, tagged, [])
    const { compression } = this.#deps
    if (!compression) return responder.respond(200, tagged, [bytes])
    const takesGzip = /\bgzip\b/.test(request.credentials.header('accept-encoding') ?? '')
    if (takesGzip) responder.respond(200, { ...tagged, 'content-encoding': 'gzip' }, [bytes])
    else responder.respond(200, tagged, [compression.gunzip(bytes)])
  }

  #parts() {
    return partsV3(this.#deps.resources.shown())
  }

  #hashOf(path: string, served: readonly ServedResource[]): string {
    // Built-in schemas change only with the server version.
    const custom = served.flatMap(({ info, schema }) => (schema ? [`${info.resource}/${info.version} ${schema.hash}`] : []))
    return fingerprint([this.#deps.gitVersion, path, ...custom].join('\n')).toUpperCase()
  }

  #cached(key: string, hash: string, make: () => Uint8Array): CachedDocument {
    const known = this.#documents.get(key)
    if (known?.hash === hash) return known
    const bytes = make()
    const made = { hash, bytes: this.#deps.compression?.gzip(bytes) ?? bytes }
    this.#documents.set(key, made)
    return made
  }

  /** Evicts the v2 document and the v3 documents of removed group versions. */
  #forgetStale(): void {
    if (this.#documents.size === 0) return
    const paths = this.#parts()
    for (const key of [...this.#documents.keys()]) if (!paths.has(key.replace(protobufSuffix, ''))) this.#documents.delete(key)
  }
}

function formOf({ credentials }: ApiRequest, forms: ReadonlyMap<string, Form>): Form {
  const accept = credentials.header('accept')
  if (!accept) return 'json'
  for (const clause of accept.split(',')) {
    const form = forms.get(clause.split(';')[0]?.trim() ?? '')
    if (form) return form
  }
  throw notAcceptable(`only the following media types are accepted: ${[...forms.keys()].filter((type) => !type.includes('*')).join(', ')}`)
}

/** Converts "v1.36.0" to "1.36", because the documents describe the API version instead of the build. */
function apiLevel(gitVersion: string): string {
  return /\d+\.\d+/.exec(gitVersion)?.[0] ?? gitVersion
}
