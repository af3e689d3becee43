/** Encodes watch events. The forms that informers request reuse the cached bytes, and the others are rendered from parsed objects. */
import { parseJson, stringifyJson } from '../../api/codec/exact-json.js'
import { jsonToProtobuf } from '../../api/codec/protobuf.js'
import { apiVersionOf, parseApiVersion, type UnknownObject } from '../../api/object.js'
import { kindSchema, type StructSchema } from '../../api/schema/schema.js'
import { ProtoWriter, varintLength, wire } from '../../base/protowire.js'
import { type Form, jsonEvent, jsonForm } from '../cacher/events.js'
import { type ApiRequest, sizeOf } from '../handler.js'
import type { ServedResource } from '../registry/resource.js'
import { protobufOf } from './encode.js'
import { bookmarkTable, inMetaVersion, partial, tableForm, tableOptions } from './forms.js'
import { protobufCells } from './protobuf-cells.js'
import { keepsMetadata, partialParts } from './spliced-lists.js'
import { toServed } from './to-served.js'
import type { Accepted } from './negotiation.js'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export function watchForm(served: ServedResource, accepted: Accepted, request: ApiRequest, nowMs: () => number): Form {
  const { as, encoding } = accepted
  if (as === 'object' && encoding === 'json' && !served.conversion) return jsonForm
  const asked = { served, accepted, request, nowMs }
  return as === 'Table' ? { ...formOf(asked), later: formOf({ ...asked, withoutColumns: true }) } : formOf(asked)
}

interface WatchFormOptions {
  readonly served: ServedResource
  readonly accepted: Accepted
  readonly request: ApiRequest
  readonly nowMs: () => number
  readonly withoutColumns?: true
}

function formOf({ served, accepted, request, nowMs, withoutColumns }: WatchFormOptions): Form {
  const { as, encoding } = accepted
  if (as === 'Table') tableOptions({ request, nowMs: nowMs() })
  const render = (object: UnknownObject, isBookmark: boolean): unknown => inMetaVersion(rendered(object, isBookmark), accepted)
  const rendered = (object: UnknownObject, isBookmark: boolean): unknown => {
    if (as === 'object') return isBookmark ? object : toServed(served, object)
    if (as !== 'Table') return partial(served, object)
    const metadata = { resourceVersion: object.metadata.resourceVersion ?? '' }
    const options = { ...tableOptions({ request, nowMs: nowMs() }), ...(withoutColumns ? { withoutColumns } : {}) }
    return isBookmark ? bookmarkTable(served, object, metadata, options) : tableForm(served, [object], metadata, options)
  }
  const frame = encoding === 'protobuf' ? protobufFrame : jsonFrame
  return {
    name: `${as}/${accepted.version ?? ''}/${encoding}/${apiVersionOf(served.info)}/${request.query.get('includeObject') ?? ''}${withoutColumns ? '/later' : ''}`,
    frame:
      unparsedFrame(served, accepted) ??
      ((type, cell) => frame(type, render(parseJson(decoder.decode(cell.bytes)) as UnknownObject, false))),
    bookmark: (object) => Buffer.concat(frame('BOOKMARK', render({ ...object, apiVersion: apiVersionOf(served.info) }, true))),
    error: (status) => Buffer.concat(frame('ERROR', status)),
  }
}

const partialType = { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1' }

/** Returns the encoder for a form that needs only the cached bytes, or undefined if it needs the parsed object. */
function unparsedFrame(served: ServedResource, { as, encoding, version }: Accepted): Form['frame'] | undefined {
  const encoded = as === 'object' && encoding === 'protobuf' ? protobufCells(served) : undefined
  if (encoded)
    return (type, cell, isInitial) => {
      if (isInitial) encoded.item(cell)
      return protobufEvent(type, encoded.object(cell))
    }
  if (as !== 'PartialObjectMetadata' || version || !keepsMetadata(served)) return undefined
  const { layout } = served.stored.cacher
  if (encoding === 'json') return (type, cell) => jsonEvent(type, partialParts(layout, cell))
  const schema = kindSchema({ ...parseApiVersion(partialType.apiVersion), kind: partialType.kind }) as StructSchema
  return (type, cell, isInitial) => {
    const object = cell.forms?.partialProtobuf ?? jsonToProtobuf(schema, partialType, Buffer.concat(partialParts(layout, cell)))
    if (isInitial) (cell.forms ??= {}).partialProtobuf = object
    return protobufEvent(type, [object])
  }
}

const jsonFrame = (type: string, object: unknown): Uint8Array[] => [encoder.encode(`${stringifyJson({ type, object })}\n`)]

const protobufFrame = (type: string, object: unknown): Uint8Array[] =>
  protobufEvent(type, [protobufOf(object) ?? encoder.encode(stringifyJson(object))])

const writer = new ProtoWriter()
const lengthPrefix = new Uint8Array(4)

/** Returns the parts of a four-byte length and a WatchEvent. `object` has the parts of an object in its envelope. */
function protobufEvent(type: string, object: readonly Uint8Array[]): Uint8Array[] {
  const objectBytes = sizeOf(object)
  writer.raw(lengthPrefix)
  writer.tag(1, wire.bytes)
  writer.string(type)
  // The object is a RawExtension, whose only field holds the bytes.
  writer.tag(2, wire.bytes)
  writer.varint(1 + varintLength(objectBytes) + objectBytes)
  writer.tag(1, wire.bytes)
  writer.varint(objectBytes)
  const head = writer.take()
  const eventBytes = head.length - lengthPrefix.length + objectBytes
  head.set([eventBytes >>> 24, eventBytes >>> 16, eventBytes >>> 8, eventBytes])
  return [head, ...object]
}
