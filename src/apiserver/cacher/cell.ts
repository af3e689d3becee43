/**
 * One cached object: the bytes that a GET writes, and what selectors look at. The object itself is not kept.
 *
 * In the store an object is JSON that begins with its kind, apiVersion and metadata and has no resourceVersion: that is the
 * store's own revision. A cell's bytes have it put in as the first member of metadata, by copying, without parsing.
 */
import { parseJson, stringifyJson } from '../../api/codec/exact-json.js'
import { withGoEscapes } from '../../api/codec/go-escapes.js'
import { endOfValue } from '../../api/codec/json-bytes.js'
import type { KubeObject, UnknownObject } from '../../api/object.js'
import type { ResourceInfo } from '../../api/kinds.js'
import type { Row } from '../../api/tables/table.js'
import type { Labels } from '../../api/selectors/label.js'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export interface Cell {
  /** "namespace/name", or "name". */
  readonly key: string
  /** The whole object as JSON. */
  readonly bytes: Uint8Array
  readonly revision: number
  readonly labels: Labels
  /** Selectable fields beyond metadata.name and metadata.namespace, in the order of the layout's fieldNames. */
  readonly fields: readonly string[]
  /** The parsed object while somebody else holds it too. */
  parsed?: WeakRef<UnknownObject>
  /** What its other forms in lists are put together from, once somebody has asked for them. */
  forms?: CellForms
}

export interface CellForms {
  /** Where the value of `metadata` ends in the bytes. */
  metadataEnd?: number
  /** As a row of a Table, and whose columns it has. */
  row?: { readonly info: ResourceInfo; readonly row: Row }
  /** As an item of a list in protobuf. */
  protobuf?: Uint8Array
}

/** What all cells of one resource have in common. */
export interface Layout {
  /** `{"kind":"Pod","apiVersion":"v1",` */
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

/** An object as the store keeps it. Changes nothing in `object`. */
export function encodeForStore(object: UnknownObject): Uint8Array {
  const { kind, apiVersion, metadata } = object
  const ordered: UnknownObject = { kind, apiVersion, metadata, ...(object as object) }
  if (metadata.resourceVersion !== undefined) ordered.metadata = { ...metadata, resourceVersion: undefined }
  const text = stringifyJson(ordered)
  return encoder.encode(kind === comparedAsText ? withGoEscapes(text) : text)
}

/** Clients compare the data of these with what Go writes of a set's template, byte by byte. */
const comparedAsText = 'ControllerRevision'

/** The object in stored bytes, with its resourceVersion. */
export function decodeStored(value: Uint8Array, revision: number): UnknownObject {
  const object = parseJson(decoder.decode(value)) as UnknownObject
  object.metadata.resourceVersion = String(revision)
  return object
}

/** Stored bytes with the resourceVersion put in. */
export function withRevision(layout: Layout, value: Uint8Array, revision: number): Uint8Array {
  const at = layout.head.length + metadataStart.length
  if (!startsWith(value, layout.head, 0) || !startsWith(value, metadataStart, layout.head.length)) {
    // Written by somebody else in another order of members.
    return encoder.encode(stringifyJson(reordered(decodeStored(value, revision))))
  }
  const isEmpty = value[at] === closingBrace
  const insert = `"resourceVersion":"${revision}"${isEmpty ? '' : ','}`
  const line = new Uint8Array(value.length + insert.length + 1)
  line.set(value, insert.length)
  line.copyWithin(0, insert.length, insert.length + at)
  for (let i = 0; i < insert.length; i++) line[at + i] = insert.charCodeAt(i)
  line[line.length - 1] = newline
  return line.subarray(0, -1)
}

/** JSON with its line ended, in one piece. Behind the bytes of `withRevision` that end is there already: nothing is copied. */
export function asLine(json: Uint8Array): Uint8Array {
  const whole = new Uint8Array(json.buffer, json.byteOffset)
  if (whole.length === json.length + 1 && whole[json.length] === newline) return whole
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

/** The object of a cell, parsed at most once while anybody holds it. Shared: never change it. */
export function objectOf<T extends KubeObject>(cell: Cell): T {
  const held = cell.parsed?.deref()
  if (held) return held as unknown as T
  const object = parseJson(decoder.decode(cell.bytes)) as UnknownObject
  cell.parsed = new WeakRef(object)
  return object as unknown as T
}

/** The object of a cell for one look at it: nobody else will find it parsed. */
export function glanceAt(cell: Cell): UnknownObject {
  return cell.parsed?.deref() ?? (parseJson(decoder.decode(cell.bytes)) as UnknownObject)
}

/** The JSON of an object's metadata, out of its bytes. */
export function metadataBytes({ head }: Layout, cell: Cell): Uint8Array {
  const start = head.length + metadataStart.length - 1
  const forms = (cell.forms ??= {})
  forms.metadataEnd ??= endOfValue(cell.bytes, start)
  return cell.bytes.subarray(start, forms.metadataEnd)
}

/** The same object under another resourceVersion: what a watch tells of a deletion. */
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
