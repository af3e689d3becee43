/** Renders objects and lists in the form that the client accepts: a version, a Table or PartialObjectMetadata, as JSON, YAML or protobuf. */
import { protobufType } from '../../api/codec/protobuf.js'
import { apiVersionOf, type UnknownObject } from '../../api/object.js'
import { type TableOptions, tableOf } from '../../api/tables/table.js'
import { badRequest } from '../../api/status.js'
import { type Cell, objectOf } from '../cacher/cell.js'
import type { ApiRequest, Responder } from '../handler.js'
import { jsonHeaders } from '../handler.js'
import type { Stored } from '../registry/write-context.js'
import type { ServedResource } from '../registry/resource.js'
import type { RestDeps, RestRequest } from './context.js'
import { toServed } from './to-served.js'
import { encodeValue } from './encode.js'
import { respondStored } from './respond.js'
import { type Accepted, type NegotiationOptions, assertShown, negotiate } from './negotiation.js'
import { listMetadata, type Page } from './page.js'
import { protobufCells } from './protobuf-cells.js'
import { type Spliced, splicedList, tableInfo, versionAnnotations } from './spliced-lists.js'
import type { Turns } from './turns.js'
import { withWarnings } from './warnings.js'

interface Rendering {
  readonly served: ServedResource
  readonly accepted: Accepted
  readonly request: ApiRequest
  readonly responder: Responder
  readonly nowMs: number
  readonly warnings: readonly string[]
}

export async function renderObject(rendering: Rendering & { readonly cell: Cell }, turns: Turns): Promise<void> {
  const { served, accepted, cell } = rendering
  if (sendStored(rendering, 200, cell)) return
  const metadata = listMetadata({ cells: [cell], revision: cell.revision }, false)
  const table =
    accepted.as === 'Table' && (await splicedList({ served, cells: [cell], metadata, accepted, table: tableOptions(rendering), turns }))
  if (table) sendSpliced(rendering, table)
  else send(rendering, 200, rendered(rendering, objectOf<UnknownObject>(cell)))
}

function sendSpliced({ responder, warnings }: Rendering, { contentType, chunks }: Spliced): void {
  responder.respond(200, withWarnings({ ...jsonHeaders, 'content-type': contentType }, warnings), chunks)
}

/** Sends an object from its stored JSON, without parsing it. Returns false if the format or the version needs the parsed object. */
function sendStored(rendering: Rendering, status: number, stored: Pick<Cell, 'bytes' | 'forms'>): boolean {
  const { served, accepted, responder, warnings } = rendering
  if (accepted.as !== 'object' || served.conversion) return false
  if (accepted.encoding === 'json') {
    respondStored(rendering, status, stored.bytes)
    return true
  }
  const parts = accepted.encoding === 'protobuf' ? protobufCells(served)?.object(stored) : undefined
  if (parts) responder.respond(status, withWarnings(protobufHeaders, warnings), [Buffer.concat(parts)])
  return parts !== undefined
}

const protobufHeaders = { ...jsonHeaders, 'content-type': protobufType }

/** The subresources that cannot be rendered as a Table. */
const plainSubresources = new Set([
  '/namespaces/finalize',
  '/pods/ephemeralcontainers',
  '/pods/resize',
  'apiextensions.k8s.io/customresourcedefinitions/status',
  'apiregistration.k8s.io/apiservices/status',
  'certificates.k8s.io/certificatesigningrequests/approval',
  'resource.k8s.io/devicetaintrules/status',
  'resource.k8s.io/resourceclaims/status',
])

/** Returns the negotiation options for one object at the request's path. */
export function formsOf({ served, info: { subresource } }: Pick<RestRequest, 'served' | 'info'>): NegotiationOptions {
  const { group, resource, typeId } = served.info
  return { custom: typeId === 'custom', withoutTable: plainSubresources.has(`${group}/${resource}/${subresource}`) }
}

export type WriteResponder = (status: number, stored: Pick<Stored, 'object'> & Partial<Stored>) => void

/**
 * Negotiates the format of a write's response and returns the function that sends it. Call it before the write, because an unacceptable
 * format rejects the request.
 */
export function writeResponder(rest: RestRequest, { clock }: RestDeps): WriteResponder {
  const { served, request, responder, warnings } = rest
  const accepted = negotiate(request.credentials.header('accept'), formsOf(rest))
  return (status, { object, bytes }) => {
    const rendering = { served, accepted, request, responder, nowMs: clock.now(), warnings }
    if (!bytes || !sendStored(rendering, status, { bytes })) send(rendering, status, rendered(rendering, object))
  }
}

/** Negotiates the response for an object that is never stored, such as a review or a TokenRequest. */
export function virtualResponder({ request, responder, warnings }: RestRequest): (object: UnknownObject) => void {
  const accepted = negotiate(request.credentials.header('accept'), { withoutTable: true })
  return (object) => {
    assertShown(accepted, false)
    // A Status is always sent whole.
    const isWhole = accepted.as === 'object' || object.kind === 'Status'
    send({ accepted, responder, warnings }, 201, isWhole ? object : metadataOf(object))
  }
}

/** Renders a list. Lists with the same `key` must have the same objects. */
export async function renderList(rendering: Rendering & { readonly page: Page; readonly key?: string }, turns: Turns): Promise<void> {
  const { served, accepted, page, key } = rendering
  assertShown(accepted, true)
  // As upstream, a Table has no shardInfo.
  const metadata = listMetadata(
    accepted.as === 'Table' ? { ...page, shard: undefined } : page,
    served.info.typeId === 'custom' && accepted.as === 'object',
  )
  const table = accepted.as === 'Table' ? tableOptions(rendering) : undefined
  const spliced = await splicedList({ served, cells: page.cells, metadata, accepted, key, ...(table ? { table } : {}), turns })
  if (spliced) return sendSpliced(rendering, spliced)
  const stored = page.cells.map((cell) => objectOf<UnknownObject>(cell))
  if (table) return send(rendering, 200, tableForm(served, stored, metadata, { ...table, isList: true }))
  if (accepted.as === 'object') {
    const objects = stored.map((object) => toServed(served, object))
    const items = served.info.typeId === 'custom' ? objects : objects.map(({ kind: _, apiVersion: __, ...item }) => item)
    return send(rendering, 200, { kind: served.info.listKind, apiVersion: apiVersionOf(served.info), metadata, items })
  }
  const items = stored.map((object) => partial(served, object))
  send(rendering, 200, {
    kind: 'PartialObjectMetadataList',
    apiVersion: 'meta.k8s.io/v1',
    metadata,
    items: items.length > 0 ? items : null,
  })
}

/** Renders a bookmark as a Table with one row for an empty object. A bookmark cannot be converted between versions. */
export function bookmarkTable(served: ServedResource, bookmark: UnknownObject, metadata: TableMetadata, options: TableOptions): unknown {
  return tableOf(tableInfo(served), [bookmark], metadata, options)
}

type TableMetadata = Record<string, unknown>

/** A Table of stored objects. */
export function tableForm(
  served: ServedResource,
  stored: readonly UnknownObject[],
  metadata: TableMetadata,
  options: TableOptions,
): unknown {
  const objects = stored.map((object) => neutral(served, object))
  return tableOf(tableInfo(served), objects, metadata, { ...options, whole: (index) => toServed(served, stored[index] as UnknownObject) })
}

function rendered(rendering: Rendering, stored: UnknownObject): unknown {
  const { served, accepted } = rendering
  assertShown(accepted, false)
  if (accepted.as === 'object') return toServed(served, stored)
  if (accepted.as !== 'Table') return partial(served, stored)
  // An object from a dry-run create has no resourceVersion.
  const { resourceVersion } = stored.metadata
  return tableForm(served, [stored], resourceVersion ? { resourceVersion } : {}, tableOptions(rendering))
}

/**
 * Returns the source object for Tables and PartialObjectMetadata. It is the same for all versions of a built-in kind, because upstream uses
 * its internal type. A custom resource uses the requested version.
 */
function neutral(served: ServedResource, stored: UnknownObject): UnknownObject {
  const { info } = served
  if (info.typeId === 'custom') return toServed(served, stored)
  const annotation = versionAnnotations[`${info.group}/${info.resource}`]
  const { annotations, ...metadata } = stored.metadata
  if (!annotation || annotations?.[annotation] === undefined) return stored
  const { [annotation]: _, ...others } = annotations
  return { ...stored, metadata: { ...metadata, ...(Object.keys(others).length ? { annotations: others } : {}) } }
}

export function partial(served: ServedResource, stored: UnknownObject): unknown {
  return metadataOf(neutral(served, stored))
}

const metadataOf = ({ metadata }: UnknownObject) => ({ kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata })

export function tableOptions({ request, nowMs }: { request: ApiRequest; nowMs: number }): TableOptions {
  const include = request.query.get('includeObject') || 'Metadata'
  if (include !== 'None' && include !== 'Object' && include !== 'Metadata')
    throw badRequest(
      `Unable to convert to Table as requested: includeObject: Invalid value: ${JSON.stringify(include)}: must be 'Metadata', 'Object', 'None', or empty`,
    )
  return { nowMs, includeObject: include }
}

interface MetaForm {
  apiVersion?: string
  readonly kind?: string
  readonly items?: readonly MetaForm[] | null
  readonly rows?: readonly { readonly object?: MetaForm }[] | null
}

/** Sets the requested meta.k8s.io version. Tables and PartialObjectMetadata are otherwise identical in v1 and v1beta1. */
export function inMetaVersion(value: unknown, { as, version }: Accepted): unknown {
  if (as === 'object' || !version) return value
  const form = value as MetaForm
  const named = [form, ...(form.items ?? []), ...(form.rows ?? []).flatMap(({ object }) => object ?? [])]
  for (const one of named) if (one.apiVersion === 'meta.k8s.io/v1') one.apiVersion = `meta.k8s.io/${version}`
  return value
}

function send(
  { accepted, responder, warnings }: Pick<Rendering, 'accepted' | 'responder' | 'warnings'>,
  status: number,
  value: unknown,
): void {
  const { contentType, bytes } = encodeValue(inMetaVersion(value, accepted), accepted.encoding)
  responder.respond(status, withWarnings({ ...jsonHeaders, 'content-type': contentType }, warnings), [bytes])
}
