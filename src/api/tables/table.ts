/** Builds the Table responses that `kubectl get` prints. Each kind has column definitions and a function that returns its cells. */
import type { ResourceInfo } from '../kinds.js'
import type { UnknownObject } from '../object.js'
import { ageOf, type TimedCell } from './human-duration.js'
import { listDefaults, printers, rowOrders } from './printers.js'

export interface TableOptions {
  readonly nowMs: number
  /** How much of each object its row includes. */
  readonly includeObject: 'None' | 'Metadata' | 'Object'
  /** Is true for the response to a list request, and false for one object or a watch event. */
  readonly isList?: boolean
  /** A watch sends the column definitions only with its first event. */
  readonly withoutColumns?: boolean
  /** Returns the full object to include in a row. Defaults to the input object. */
  readonly whole?: (index: number) => UnknownObject
}

/** A row, which is valid until its object changes. */
export interface Row {
  /** Cells that show an age are functions of the current time. */
  readonly cells: readonly unknown[]
  readonly conditions?: readonly unknown[]
}

/** How the objects of a resource are shown. */
export interface TableLayout {
  readonly columnDefinitions: readonly unknown[]
  /** Is true if neither the position nor the cells of a row depend on the other objects. */
  readonly isPlain: boolean
  row(object: UnknownObject): Row
}

export function tableLayout(info: ResourceInfo): TableLayout {
  const name = `${info.group}/${info.resource}`
  const print = info.print ?? (printers[name] as AnyPrinter | undefined) ?? byColumns(info)
  return {
    columnDefinitions: columnsOf(info),
    isPlain: !(name in rowOrders || name in listDefaults),
    row: (object) => ({ cells: print(object), ...rowConditions(object) }),
  }
}

export function cellsAt({ cells }: Row, nowMs: number): unknown[] {
  return cells.map((cell) => (typeof cell === 'function' ? (cell as TimedCell)(nowMs) : cell))
}

export function tableOf(
  info: ResourceInfo,
  objects: readonly UnknownObject[],
  metadata: Record<string, unknown>,
  options: TableOptions,
): unknown {
  const { columnDefinitions, row } = tableLayout(info)
  const order = [...objects.keys()]
  const compare = rowOrders[`${info.group}/${info.resource}`] as ((a: UnknownObject, b: UnknownObject) => number) | undefined
  if (compare) order.sort((a, b) => compare(objects[a] as UnknownObject, objects[b] as UnknownObject))
  const marked = options.isList ? listDefaults[`${info.group}/${info.resource}`]?.(objects) : undefined
  const rows = order.map((index) => {
    const object = objects[index] as UnknownObject
    const shown = row(object)
    const cells = cellsAt(shown, options.nowMs)
    if (object === marked) cells[0] = `${object.metadata.name} (default)`
    return { ...shown, cells, object: rowObject(object, index, options) }
  })
  return {
    kind: 'Table',
    apiVersion: 'meta.k8s.io/v1',
    metadata,
    columnDefinitions: options.withoutColumns ? null : columnDefinitions,
    // Kinds with the default columns return null instead of an empty list.
    rows: rows.length === 0 && isShownPlainly(info) ? null : rows,
  }
}

const isShownPlainly = ({ columns }: ResourceInfo) => columns.length === 2 && columns[1]?.name === 'Created At'

type AnyPrinter = (object: UnknownObject) => unknown[]

const fallbackColumns = [
  { name: 'Name', type: 'string', format: 'name', description: 'Name must be unique within a namespace.', priority: 0 },
  { name: 'Age', type: 'date', format: '', description: 'Time since the object was created.', priority: 0 },
]

function columnsOf({ columns }: ResourceInfo): unknown[] {
  return columns.length === 0 ? fallbackColumns : columns.map((column) => ({ ...column, description: column.description ?? '' }))
}

/** Derives the cells from the column names, for a kind without a printer. */
function byColumns({ columns }: ResourceInfo): AnyPrinter {
  const cell = (name: string) => (object: UnknownObject) => {
    if (name === 'Name') return object.metadata.name ?? ''
    if (name === 'Age') return ageOf(object.metadata.creationTimestamp)
    if (name === 'Created At') return object.metadata.creationTimestamp ?? ''
    return '<none>'
  }
  const cells = (columns.length === 0 ? fallbackColumns : columns).map(({ name }) => cell(name))
  return (object) => cells.map((each) => each(object))
}

const endings: ReadonlyMap<string, string> = new Map([
  ['Succeeded', 'The pod has completed successfully.'],
  ['Failed', 'The pod failed.'],
])

function rowConditions(object: UnknownObject): { conditions?: unknown[] } {
  const { phase = '' } = (object.status ?? {}) as { phase?: string }
  const message = object.kind === 'Pod' ? endings.get(phase) : undefined
  return message ? { conditions: [{ type: 'Completed', status: 'True', reason: phase, message }] } : {}
}

function rowObject(object: UnknownObject, index: number, { includeObject, whole }: TableOptions): unknown {
  if (includeObject === 'None') return null
  if (includeObject === 'Object') return whole ? whole(index) : object
  return { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: object.metadata }
}
