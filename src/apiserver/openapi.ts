/**
 * Serves /openapi/v2 and /openapi/v3. Documents are built on demand and cached in compressed form until the served resources change.
 * Clients cache v3 documents by the hash in the URL, so the content for a hash must never change.
 */
import { type Addition, type DocumentFormat, type Edition, editionsV3, editionV2 } from '../api/openapi/editions.js'
import { prebuiltName } from '../api/openapi/prebuilt.js'
import { notAcceptable } from '../api/status.js'
import { type DocumentPart, withPart } from './aggregation/document-part.js'
import type { RemoteApis } from './aggregation/remote-apis.js'
import { type ApiRequest, type Headers, jsonHeaders, type Responder } from './handler.js'
import type { Resources } from './resources.js'

export interface Compression {
  gzip(bytes: Uint8Array): Uint8Array
  gunzip(bytes: Uint8Array): Uint8Array
  /** Returns the gzipped document that the build wrote under this name, if there is one. */
  prebuilt?(name: string): Uint8Array | undefined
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
const formatsTwo = formatsWith(protobufTwo)
const formatsThree = formatsWith(protobufThree)

/** Maps the accepted media types to formats. The legacy protobuf type contains "@", which is invalid in a media type. */
function formatsWith(protobuf: string): ReadonlyMap<string, DocumentFormat> {
  return new Map<string, DocumentFormat>([
    ['application/json', 'json'],
    ['application/*', 'json'],
    ['*/*', 'json'],
    [protobuf, 'protobuf'],
    [protobuf.replace('.v1.0', '@v1.0'), 'protobuf'],
  ])
}

const revalidated: Headers = { 'cache-control': 'no-cache, private', vary: 'Accept-Encoding, Accept' }
const immutable: Headers = { ...revalidated, 'cache-control': 'public, immutable', expires: 'Fri, 31 Dec 9999 23:59:59 GMT' }

/** The cache key of the v2 document. A v3 document has its path under /openapi/v3/. */
const keyOfTwo = '/openapi/v2'

interface CachedDocument {
  readonly hash: string
  readonly bytes: Partial<Record<DocumentFormat, Uint8Array>>
}

/** The responses that include aggregated APIs. */
interface Merged {
  readonly remoteVersion: number
  index?: readonly Uint8Array[]
  two?: Edition
}

interface Selected {
  readonly key: string
  readonly edition: Edition
  readonly format: DocumentFormat
}

export class OpenApi {
  readonly #deps: OpenApiDeps
  readonly #documents = new Map<string, CachedDocument>()
  #knownEditions: ReadonlyMap<string, Edition> | undefined
  #knownMerged: Merged | undefined

  constructor(deps: OpenApiDeps) {
    this.#deps = deps
    deps.resources.onChange(() => this.#forgetStale())
  }

  /** Returns false if the path is not an OpenAPI path. */
  serve(request: ApiRequest, responder: Responder): boolean {
    const { path } = request
    if (path === '/openapi/v2') this.#serveTwo(request, responder)
    else if (path === root) responder.respond(200, jsonHeaders, (this.#merged().index ??= [this.#index()]))
    else if (path.startsWith(`${root}/`)) return this.#serveThree(path.slice(root.length + 1), request, responder)
    else return false
    return true
  }

  #serveTwo(request: ApiRequest, responder: Responder): void {
    const format = formatOf(request, formatsTwo)
    const { resources, gitVersion, remotes } = this.#deps
    const edition = (this.#merged().two ??= editionV2(resources.shown(), gitVersion, additionsOf(remotes)))
    const type = format === 'json' ? 'application/json' : protobufTwo
    this.#respond(request, responder, { key: keyOfTwo, edition, format }, { 'content-type': type, ...revalidated })
  }

  #index(): Uint8Array {
    const paths: Record<string, { serverRelativeURL: string }> = {}
    for (const [path, edition] of this.#editions()) paths[path] = { serverRelativeURL: `${root}/${path}?hash=${edition.hash()}` }
    for (const api of this.#deps.remotes.all) {
      const serverRelativeURL = this.#deps.remotes.discoveryOf(api)?.openApiUrl
      if (serverRelativeURL) paths[`apis/${api.group}/${api.version}`] = { serverRelativeURL }
    }
    return encoder.encode(`${JSON.stringify({ paths })}\n`)
  }

  #serveThree(path: string, request: ApiRequest, responder: Responder): boolean {
    const edition = this.#editions().get(path)
    if (!edition) return false
    const format = formatOf(request, formatsThree)
    const hash = edition.hash()
    const asked = request.query.get('hash')
    if (asked !== null && asked !== hash) {
      responder.respond(301, { location: `${root}/${path}?hash=${hash}`, 'cache-control': 'no-cache, private' }, [])
      return true
    }
    const type = format === 'json' ? 'application/json' : protobufThree
    this.#respond(
      request,
      responder,
      { key: path, edition, format },
      { 'content-type': type, ...(asked === hash ? immutable : revalidated) },
    )
    return true
  }

  #respond(request: ApiRequest, responder: Responder, selected: Selected, headers: Headers): void {
    const hash = selected.edition.hash()
    const tagged: Headers = { ...headers, etag: `"${hash}"` }
    if (request.credentials.header('if-none-match')?.includes(hash)) return responder.respond(304, tagged, [])
    const bytes = this.#cached(selected)
    const { compression } = this.#deps
    if (!compression) return responder.respond(200, tagged, [bytes])
    const takesGzip = /\bgzip\b/.test(request.credentials.header('accept-encoding') ?? '')
    if (takesGzip) responder.respond(200, { ...tagged, 'content-encoding': 'gzip' }, [bytes])
    else responder.respond(200, tagged, [compression.gunzip(bytes)])
  }

  #editions(): ReadonlyMap<string, Edition> {
    return (this.#knownEditions ??= editionsV3(this.#deps.resources.shown(), this.#deps.gitVersion))
  }

  #merged(): Merged {
    const { version: remoteVersion } = this.#deps.remotes
    if (this.#knownMerged?.remoteVersion !== remoteVersion) this.#knownMerged = { remoteVersion }
    return this.#knownMerged
  }

  #cached({ key, edition, format }: Selected): Uint8Array {
    let document = this.#documents.get(key)
    if (document?.hash !== edition.hash()) {
      document = { hash: edition.hash(), bytes: {} }
      this.#documents.set(key, document)
    }
    return (document.bytes[format] ??= this.#build(edition, format))
  }

  #build(edition: Edition, format: DocumentFormat): Uint8Array {
    const { compression } = this.#deps
    if (!compression) return edition.encode(format)
    return compression.prebuilt?.(prebuiltName(edition, format)) ?? compression.gzip(edition.encode(format))
  }

  /** Evicts the v2 document and the v3 documents of removed group versions. */
  #forgetStale(): void {
    this.#knownEditions = undefined
    this.#knownMerged = undefined
    for (const key of this.#documents.keys()) if (!this.#editions().has(key)) this.#documents.delete(key)
  }
}

function additionsOf(remotes: RemoteApis): Addition[] {
  return remotes.all
    .flatMap((api) => remotes.discoveryOf(api)?.documentPart ?? [])
    .map(({ hash, text }) => ({ hash, addTo: (whole) => withPart(whole, JSON.parse(text) as DocumentPart) }))
}

function formatOf({ credentials }: ApiRequest, formats: ReadonlyMap<string, DocumentFormat>): DocumentFormat {
  const accept = credentials.header('accept')
  if (!accept) return 'json'
  for (const clause of accept.split(',')) {
    const format = formats.get(clause.split(';')[0]?.trim() ?? '')
    if (format) return format
  }
  throw notAcceptable(
    `only the following media types are accepted: ${[...formats.keys()].filter((type) => !type.includes('*')).join(', ')}`,
  )
}
