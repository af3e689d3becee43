/**
 * Builds protobuf, Table and PartialObjectMetadata lists from per-object fragments. Each fragment is cached until its object changes, so a
 * repeated list of thousands of objects mostly copies bytes.
 */
import { listFrame, protobufType } from '../../api/codec/protobuf.js'
import { stringifyJson } from '../../api/codec/exact-json.js'
import type { ResourceInfo } from '../../api/kinds.js'
import { apiVersionOf } from '../../api/object.js'
import { cellsAt, type Row, type TableLayout, tableLayout, type TableOptions } from '../../api/tables/table.js'
import { type Cell, type Layout, metadataBytes, peekContent, peekObject } from '../cacher/cell.js'
import type { ServedResource } from '../registry/resource.js'
import type { Accepted } from './negotiation.js'
import { Pieces } from './pieces.js'
import { protobufCells } from './protobuf-cells.js'
import { sharedList, shareList } from './shared-lists.js'
import { inTurns, type Turns } from './turns.js'

export interface SplicedList {
  readonly served: ServedResource
  readonly cells: readonly Cell[]
  readonly metadata: Record<string, unknown>
  readonly accepted: Accepted
  /** Lists with the same key have the same objects. */
  readonly key?: string | undefined
  /** Is set if the client requests a Table. */
  readonly table?: TableOptions
  readonly turns: Turns
}

export interface Spliced {
  readonly contentType: string
  readonly chunks: Uint8Array[]
}

/** Returns undefined if the list cannot be spliced and must be encoded from parsed objects. */
export async function splicedList(list: SplicedList): Promise<Spliced | undefined> {
  const { served, accepted, table } = list
  if (accepted.as === 'object') return accepted.encoding === 'protobuf' ? protobufList(list) : undefined
  // meta.k8s.io/v1beta1 is too rare to need a fast path.
  if (accepted.encoding !== 'json' || accepted.version || !keepsMetadata(served)) return undefined
  if (!table) return partialList(list)
  if (list.cells.length === 0) return undefined
  const layout = encodedLayoutOf(tableInfo(served))
  return layout.isPlain && (table.includeObject !== 'Object' || !served.conversion) ? tableList(list, table, layout) : undefined
}

/** Annotations that represent a field of another version. PartialObjectMetadata omits them. */
export const versionAnnotations: Readonly<Record<string, string>> = { 'apps/daemonsets': 'deprecated.daemonset.template.generation' }

/** Returns true if PartialObjectMetadata can reuse the stored metadata unchanged. */
export function keepsMetadata({ info, conversion }: ServedResource): boolean {
  return info.typeId === 'custom' ? !conversion : !(`${info.group}/${info.resource}` in versionAnnotations)
}

/** Built-in kinds have the same Table columns in all versions. */
export const tableInfo = ({ info, stored }: ServedResource) => (info.typeId === 'custom' ? info : stored.info)

async function protobufList({ served, cells, metadata, key, turns }: SplicedList): Promise<Spliced | undefined> {
  const { info } = served
  const sharedAs = key && `${key}\0${protobufType}`
  const shared = sharedAs && sharedList(served, sharedAs)
  if (shared) return { contentType: protobufType, chunks: shared }
  const encoded = protobufCells(served)
  if (!encoded) return undefined
  const items: Uint8Array[] = []
  await inTurns(cells, turns, (cell) => void items.push(encoded.item(cell)))
  const bytes = items.reduce((sum, { length }) => sum + length, 0)
  const { head, tail } = listFrame(encoded.listSchema, { kind: info.listKind, apiVersion: apiVersionOf(info), metadata }, bytes)
  const pieces = new Pieces()
  pieces.add(head)
  await inTurns(items, turns, (item) => pieces.add(item))
  pieces.add(tail)
  const chunks = pieces.finish()
  if (sharedAs) shareList(served, sharedAs, chunks)
  return { contentType: protobufType, chunks }
}

const partialHead = '{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1","metadata":'
const encoder = new TextEncoder()
const partialHeadBytes = encoder.encode(partialHead)
const brace = encoder.encode('}')
const bracket = encoder.encode('[')
const comma = encoder.encode(',')

/** Returns the JSON of an object's PartialObjectMetadata, for a resource that `keepsMetadata`. */
export function partialParts(layout: Layout, cell: Cell): Uint8Array[] {
  return [partialHeadBytes, metadataBytes(layout, cell), brace]
}

async function partialList({ served, cells, metadata, turns }: SplicedList): Promise<Spliced> {
  const { layout } = served.stored.cacher
  const pieces = new Pieces()
  pieces.text(`{"kind":"PartialObjectMetadataList","apiVersion":"meta.k8s.io/v1","metadata":${JSON.stringify(metadata)},"items":`)
  let separator = bracket
  await inTurns(cells, turns, (cell) => {
    pieces.add(separator)
    separator = comma
    for (const part of partialParts(layout, cell)) pieces.add(part)
  })
  // Go serializes a nil slice as null.
  pieces.text(cells.length > 0 ? ']}\n' : 'null}\n')
  return { contentType: 'application/json', chunks: pieces.finish() }
}

interface EncodedLayout extends TableLayout {
  /** The JSON between a Table's metadata and its first row. */
  readonly columnBytes: Uint8Array
}

const encodedLayouts = new WeakMap<ResourceInfo, EncodedLayout>()

function encodedLayoutOf(info: ResourceInfo): EncodedLayout {
  let encoded = encodedLayouts.get(info)
  if (encoded) return encoded
  const layout = tableLayout(info)
  encoded = { ...layout, columnBytes: encoder.encode(`,"columnDefinitions":${stringifyJson(layout.columnDefinitions)},"rows":[`) }
  encodedLayouts.set(info, encoded)
  return encoded
}

async function tableList(
  { served, cells, metadata, turns }: SplicedList,
  { includeObject, nowMs }: TableOptions,
  layout: EncodedLayout,
): Promise<Spliced> {
  const { layout: bytesLayout } = served.stored.cacher
  const pieces = new Pieces()
  pieces.text(`{"kind":"Table","apiVersion":"meta.k8s.io/v1","metadata":${JSON.stringify(metadata)}`)
  pieces.add(layout.columnBytes)
  let separator = ''
  await inTurns(cells, turns, (cell) => {
    const row = rowOf(cell, served, layout)
    const object = includeObject === 'Metadata' ? partialHead : includeObject === 'None' ? 'null' : ''
    pieces.text(`${separator}${stringifyJson({ ...row, cells: cellsAt(row, nowMs) }).slice(0, -1)},"object":${object}`)
    separator = ','
    if (includeObject === 'Metadata') {
      pieces.add(metadataBytes(bytesLayout, cell))
      pieces.add(brace)
    } else if (includeObject === 'Object') pieces.add(cell.bytes)
    pieces.add(brace)
  })
  pieces.text(']}\n')
  return { contentType: 'application/json', chunks: pieces.finish() }
}

function rowOf(cell: Cell, served: ServedResource, layout: TableLayout): Row {
  const info = tableInfo(served)
  const forms = (cell.forms ??= {})
  if (forms.row?.info === info) return forms.row.row
  // A CRD's columns can show any field.
  const object = info.typeId === 'custom' ? peekObject(cell) : peekContent(served.stored.cacher.layout, cell)
  forms.row = { info, row: layout.row(object) }
  return forms.row.row
}
