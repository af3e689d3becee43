/**
 * A cell caches one object as response-ready JSON, plus the labels and fields that selectors need.
 *
 * Stored JSON begins with kind, apiVersion and metadata. It has no resourceVersion, because that is the store's revision. A cell splices
 * the resourceVersion in as the first metadata field, without parsing.
 */
import { parseJson, stringifyJson } from '../../api/codec/exact-json.js'
import { withGoEscapes } from '../../api/codec/go-escapes.js'
import { endOfValue } from '../../api/codec/json-bytes.js'
import type { KubeObject, UnknownObject } from '../../api/object.js'
import type { ResourceInfo } from '../../api/kinds.js'
import type { Row } from '../../api/tables/table.js'
import type { Labels } from '../../api/selectors/label.js'
import { isSlab } from './cell-slabs.js'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export interface Cell {
  /** "namespace/name", or "name". */
  readonly key: string
  /** The whole object as JSON. cell-slabs.ts may replace it with an equal copy. */
  bytes: Uint8Array
  readonly revision: number
  readonly labels: Labels
  /** Selectable fields beyond metadata.name and metadata.namespace, in the order of the layout's fieldNames. */
  readonly fields: readonly string[]
  /** The parsed object, for as long as other code holds a reference to it. */
  parsed?: WeakRef<UnknownObject>
  /** Lazily computed data for other list formats and for shards. */
  forms?: CellForms | undefined
}

export interface CellForms {
  /** Where the value of `metadata` ends in the bytes. */
  metadataEnd?: number
  /** The object's Table row, and the resource whose columns it uses. */
  row?: { readonly info: ResourceInfo; readonly row: Row }
  /** The object as a protobuf list item. */
  protobuf?: Uint8Array
  /** The object's PartialObjectMetadata as protobuf. */
  partialProtobuf?: Uint8Array
  /** The hash of the object's UID, for shard selectors. */
  uidHash?: bigint
}

/** The JSON prefix and selectable fields that all cells of a resource share. */
export interface Layout {
  /** The start of every object's JSON, such as `{"kind":"Pod","apiVersion":"v1",`. */
  readonly head: Uint8Array
  readonly fieldNames: readonly string[]
  readonly fieldReaders: readonly ((object: UnknownObject) => string)[]
}

const metadataStart = encoder.encode('"metadata":{')

export function layoutOf(kind: string, apiVersion: string, fields: Readonly<Record<string, (object: never) => string>> = {}): Layout {
  return {
    head: encoder.encode(`{"kind":${JSON.stringify(kind)},"apiVersion":${JSON.stringify(apiVersion)},`),
    fieldNames: Object.keys(fields),
    fieldReaders: Object.values(fields) as ((object: UnknownObject) => string)[],
  }
}

/** Serializes an object for the store without modifying it. */
export function encodeForStore(object: UnknownObject): Uint8Array {
  const { kind, apiVersion, metadata } = object
  const ordered: UnknownObject = { kind, apiVersion, metadata, ...(object as object) }
  if (metadata.resourceVersion !== undefined) ordered.metadata = { ...metadata, resourceVersion: undefined }
  const text = stringifyJson(ordered)
  return encoder.encode(kind === comparedAsText ? withGoEscapes(text) : text)
}

/** This kind needs Go's JSON escapes, because clients compare its data byte by byte with a template that Go serialized. */
const comparedAsText = 'ControllerRevision'

/** Parses a stored value and sets its resourceVersion. */
export function decodeStored(value: Uint8Array, revision: number): UnknownObject {
  const object = parseJson(decoder.decode(value)) as UnknownObject
  object.metadata.resourceVersion = String(revision)
  return object
}

/** Inserts the resourceVersion into a stored value. */
export function withRevision(
  layout: Layout,
  value: Uint8Array,
  revision: number,
  allocate = (size: number): Uint8Array => new Uint8Array(size),
): Uint8Array {
  const at = layout.head.length + metadataStart.length
  if (!startsWith(value, layout.head, 0) || !startsWith(value, metadataStart, layout.head.length)) {
    // Another writer stored the fields in a different order.
    return encoder.encode(stringifyJson(reordered(decodeStored(value, revision))))
  }
  const isEmpty = value[at] === closingBrace
  const insert = `"resourceVersion":"${revision}"${isEmpty ? '' : ','}`
  const line = allocate(value.length + insert.length + 1)
  line.set(value, insert.length)
  line.copyWithin(0, insert.length, insert.length + at)
  for (let i = 0; i < insert.length; i++) line[at + i] = insert.charCodeAt(i)
  line[line.length - 1] = newline
  return line.subarray(0, -1)
}

/** Returns the JSON with a trailing newline. A buffer from `withRevision` already has one, so it is not copied. */
export function asLine(json: Uint8Array): Uint8Array {
  const rest = new Uint8Array(json.buffer, json.byteOffset)
  // In any other shared buffer, such as Node's pool, the next byte can still change.
  const ownsNextByte = rest.length === json.length + 1 || isSlab(json.buffer)
  if (ownsNextByte && rest[json.length] === newline) return rest.subarray(0, json.length + 1)
  const line = new Uint8Array(json.length + 1)
  line.set(json)
  line[json.length] = newline
  return line
}

const newline = 0x0a
const closingBrace = 0x7d

function reordered({ kind, apiVersion, metadata, ...rest }: UnknownObject): UnknownObject {
  return { kind, apiVersion, metadata, ...rest }
}

function startsWith(bytes: Uint8Array, head: Uint8Array, at: number): boolean {
  for (let i = 0; i < head.length; i++) if (bytes[at + i] !== head[i]) return false
  return true
}

export function cellOf(layout: Layout, key: string, value: Uint8Array, revision: number): Cell {
  return cellOfObject(layout, key, withRevision(layout, value, revision), revision, decodeStored(value, revision))
}

export function cellOfObject(layout: Layout, key: string, bytes: Uint8Array, revision: number, object: UnknownObject): Cell {
  return { key, bytes, revision, labels: object.metadata.labels ?? {}, fields: layout.fieldReaders.map((read) => read(object)) }
}

/** Returns the cell's object and caches it weakly. The object is shared and must not be modified. */
export function objectOf<T extends KubeObject>(cell: Cell): T {
  const held = cell.parsed?.deref()
  if (held) return held as unknown as T
  const object = parseJson(decoder.decode(cell.bytes)) as UnknownObject
  cell.parsed = new WeakRef(object)
  return object as unknown as T
}

/** Returns the cell's object without caching the parsed result. */
export function peekObject(cell: Cell): UnknownObject {
  return cell.parsed?.deref() ?? (parseJson(decoder.decode(cell.bytes)) as UnknownObject)
}

/** Returns the bytes of the object's metadata, without copying. */
export function metadataBytes(layout: Layout, cell: Cell): Uint8Array {
  return cell.bytes.subarray(metadataAt(layout), metadataEnd(layout, cell))
}

const metadataAt = ({ head }: Layout): number => head.length + metadataStart.length - 1

function metadataEnd(layout: Layout, cell: Cell): number {
  const forms = (cell.forms ??= {})
  return (forms.metadataEnd ??= endOfValue(cell.bytes, metadataAt(layout)))
}

/** Labels and annotations have no lists, and strings escape their quotes, so its first occurrence in metadata is the field itself. */
const managedFieldsStart = Buffer.from(',"managedFields":[')

/** Like `peekObject`, but the result may lack managedFields, which take longer to parse than the rest of a pod. */
export function peekContent(layout: Layout, cell: Cell): UnknownObject {
  const json = Buffer.from(cell.bytes.buffer, cell.bytes.byteOffset, cell.bytes.length)
  const from = cell.parsed?.deref() ? -1 : json.subarray(0, metadataEnd(layout, cell)).indexOf(managedFieldsStart)
  if (from < 0) return peekObject(cell)
  const to = endOfValue(cell.bytes, from + managedFieldsStart.length - 1)
  return parseJson(json.toString('utf8', 0, from) + json.toString('utf8', to)) as UnknownObject
}

/** Returns the cell's JSON with another resourceVersion, for a DELETED event. */
export function atRevision(layout: Layout, cell: Cell, revision: number): Uint8Array {
  const at = layout.head.length + metadataStart.length
  const version = encoder.encode(`"resourceVersion":"${cell.revision}"`)
  if (startsWith(cell.bytes, layout.head, 0) && startsWith(cell.bytes, version, at))
    return Buffer.concat([
      cell.bytes.subarray(0, at),
      encoder.encode(`"resourceVersion":"${revision}"`),
      cell.bytes.subarray(at + version.length),
    ])
  const object = parseJson(decoder.decode(cell.bytes)) as UnknownObject
  object.metadata.resourceVersion = String(revision)
  return startsWith(cell.bytes, layout.head, 0) ? encoder.encode(stringifyJson(object)) : encoder.encode(stringifyJson(reordered(object)))
}

export function nameOfKey(key: string): { namespace: string; name: string } {
  const slash = key.indexOf('/')
  return slash < 0 ? { namespace: '', name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) }
}
