/** Encodes cached objects as protobuf. Lists and the initial events of watches keep the result on the cell, and all responses reuse it. */
import { envelopeFrame, listItemEncoder } from '../../api/codec/protobuf.js'
import { apiVersionOf } from '../../api/object.js'
import { kindSchema, type StructSchema } from '../../api/schema/schema.js'
import type { Cell } from '../cacher/cell.js'
import type { ServedResource } from '../registry/resource.js'

export class ProtobufCells {
  readonly #encodeItem: (json: Uint8Array) => Uint8Array
  readonly #envelope: ReturnType<typeof envelopeFrame>

  constructor(
    readonly listSchema: StructSchema,
    { info }: ServedResource,
  ) {
    this.#encodeItem = listItemEncoder(listSchema)
    this.#envelope = envelopeFrame({ kind: info.kind, apiVersion: apiVersionOf(info) })
  }

  /** Returns the object as a list item, and keeps it. */
  item(cell: Cell): Uint8Array {
    const forms = (cell.forms ??= {})
    return (forms.protobuf ??= this.#encodeItem(cell.bytes))
  }

  /** Returns the parts of the object in its envelope. */
  object({ bytes, forms }: Pick<Cell, 'bytes' | 'forms'>): Uint8Array[] {
    const item = forms?.protobuf ?? this.#encodeItem(bytes)
    // The envelope has its own field tag in place of the list's.
    return [this.#envelope.head, item.subarray(1), this.#envelope.tail]
  }
}

const known = new WeakMap<ServedResource, ProtobufCells>()

/** Returns undefined if the version needs conversion or has no protobuf schema. */
export function protobufCells(served: ServedResource): ProtobufCells | undefined {
  let cells = known.get(served)
  if (cells || served.conversion) return cells
  const listSchema = kindSchema({ ...served.info, kind: served.info.listKind })
  if (listSchema) known.set(served, (cells = new ProtobufCells(listSchema, served)))
  return cells
}
