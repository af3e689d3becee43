/** Encodes watch events. Plain JSON reuses the cached bytes, and other versions and formats are rendered on demand. */
import { parseJson, stringifyJson } from '../../api/codec/exact-json.js'
import { apiVersionOf, type UnknownObject } from '../../api/object.js'
import { ProtoWriter } from '../../base/protowire.js'
import { concat, type EventType, type Form, jsonForm } from '../cacher/events.js'
import type { ApiRequest } from '../handler.js'
import type { ServedResource } from '../registry/resource.js'
import { protobufOf, storedAsProtobuf } from './encode.js'
import { bookmarkTable, inMetaVersion, partial, tableForm, tableOptions } from './forms.js'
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
  const isPlain = as === 'object' && encoding === 'protobuf'
  return {
    name: `${as}/${accepted.version ?? ''}/${encoding}/${apiVersionOf(served.info)}/${request.query.get('includeObject') ?? ''}${withoutColumns ? '/later' : ''}`,
    frame(type: EventType, bytes) {
      const raw = isPlain ? storedAsProtobuf(served, bytes) : undefined
      return raw ? protobufEvent(type, raw) : frame(type, render(parseJson(decoder.decode(bytes)) as UnknownObject, false))
    },
    bookmark: (object) => frame('BOOKMARK', render({ ...object, apiVersion: apiVersionOf(served.info) }, true)),
    error: (status) => frame('ERROR', status),
  }
}

const jsonFrame = (type: string, object: unknown): Uint8Array => encoder.encode(`${stringifyJson({ type, object })}\n`)

const protobufFrame = (type: string, object: unknown): Uint8Array =>
  protobufEvent(type, protobufOf(object) ?? encoder.encode(stringifyJson(object)))

/** Encodes a four-byte length followed by a WatchEvent, whose object has its own envelope. */
function protobufEvent(type: string, raw: Uint8Array): Uint8Array {
  const writer = new ProtoWriter()
  writer.tag(1, 2)
  writer.string(type)
  writer.tag(2, 2)
  // The object is a RawExtension, whose only field holds the bytes.
  writer.message(() => {
    writer.tag(1, 2)
    writer.bytes(raw)
  })
  const event = writer.finish()
  const length = new Uint8Array(4)
  new DataView(length.buffer).setUint32(0, event.length)
  return concat([length, event])
}
