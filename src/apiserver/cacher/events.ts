import type { Status } from '../../api/types/meta-v1.js'
import type { UnknownObject } from '../../api/object.js'
import type { Filter } from './filter.js'
import { atRevision, type Cell, type Layout } from './cell.js'

export type EventType = 'ADDED' | 'MODIFIED' | 'DELETED'

/** One or more whole events, in one piece or in parts. */
export type Frames = Uint8Array | readonly Uint8Array[]

/** The wire format of watch events, such as JSON, Table or protobuf. */
export interface Form {
  readonly name: string
  /** The format after the first event, if it differs. For example, a Table sends its columns only once. */
  readonly later?: Form
  /** Returns the parts of one event. An initial event is likely to be requested again, so its encoding is worth keeping on the cell. */
  frame(type: EventType, cell: Cell, isInitial: boolean): readonly Uint8Array[]
  bookmark(object: UnknownObject): Uint8Array
  /** Encodes the ERROR event that ends a failed watch. */
  error(status: Status): Uint8Array
}

const encoder = new TextEncoder()
const heads: Readonly<Record<EventType, Uint8Array>> = {
  ADDED: encoder.encode('{"type":"ADDED","object":'),
  MODIFIED: encoder.encode('{"type":"MODIFIED","object":'),
  DELETED: encoder.encode('{"type":"DELETED","object":'),
}
const tail = encoder.encode('}\n')

/** Returns the parts of an event from those of its object's JSON. */
export const jsonEvent = (type: EventType, object: readonly Uint8Array[]): Uint8Array[] => [heads[type], ...object, tail]

/** Encodes each event as one line of JSON. */
export const jsonForm: Form = {
  name: 'json',
  frame: (type, { bytes }) => jsonEvent(type, [bytes]),
  bookmark: (object) => encoder.encode(`${JSON.stringify({ type: 'BOOKMARK', object })}\n`),
  error: (object) => encoder.encode(`${JSON.stringify({ type: 'ERROR', object })}\n`),
}

/**
 * A change to one object. During dispatch, it is encoded at most once per format and event type. The frames are then dropped to save
 * memory, because few watches replay past events.
 */
export class CacheEvent {
  readonly #layout: Layout
  #frames: Map<string, Uint8Array> | undefined

  /** `cell` is undefined for a deletion, and `old` for a creation. */
  constructor(
    layout: Layout,
    readonly revision: number,
    readonly cell: Cell | undefined,
    readonly old: Cell | undefined,
  ) {
    this.#layout = layout
  }

  get key(): string {
    return ((this.cell ?? this.old) as Cell).key
  }

  /** The object's size in bytes. */
  get size(): number {
    return ((this.cell ?? this.old) as Cell).bytes.length
  }

  /**
   * Returns the event type that a filtered watch sees, or undefined if it sees nothing. An object that starts to match is ADDED, and one
   * that stops matching is DELETED.
   */
  typeFor(filter: Filter): EventType | undefined {
    if (!this.key.startsWith(filter.prefix)) return undefined
    const { matches } = filter
    const is = this.cell !== undefined && (!matches || matches(this.cell))
    const was = this.old !== undefined && (!matches || matches(this.old))
    if (is) return was ? 'MODIFIED' : 'ADDED'
    return was ? 'DELETED' : undefined
  }

  /** Returns the encoded event for a filtered watch, or undefined if it does not match. */
  frameFor(filter: Filter, form: Form): Uint8Array | undefined {
    const type = this.typeFor(filter)
    return type && this.#frame(form, type)
  }

  dropFrames(): void {
    this.#frames = undefined
  }

  #frame(form: Form, type: EventType): Uint8Array {
    const key = `${form.name}/${type}`
    this.#frames ??= new Map()
    let frame = this.#frames.get(key)
    if (!frame)
      this.#frames.set(key, (frame = Buffer.concat(form.frame(type, type === 'DELETED' ? this.#deleted() : (this.cell as Cell), false))))
    return frame
  }

  /** Returns the last state with this event's revision, so that a client can resume from it. */
  #deleted(): Cell {
    const old = this.old as Cell
    const { key, labels, fields } = old
    return { key, labels, fields, revision: this.revision, bytes: atRevision(this.#layout, old, this.revision) }
  }
}

/** Encodes events one at a time, as a reader gets to them. No frame stays in memory. */
export function* framesOf(events: readonly CacheEvent[], filter: Filter, first: Form): Generator<Uint8Array> {
  let form = first
  for (const event of events) {
    const frame = event.frameFor(filter, form)
    event.dropFrames()
    if (!frame) continue
    yield frame
    form = form.later ?? form
  }
}

/** The size of one write of initial events. It is also about what a stalled client keeps in memory. */
const batchBytes = 192 * 1024

/** Encodes a state as ADDED events, one batch at a time, followed by the bookmark if there is one. */
export function* initialFrames(cells: readonly Cell[], bookmark: UnknownObject | undefined, first: Form): Generator<Frames> {
  let form = first
  for (let at = 0; at < cells.length; ) {
    const parts: Uint8Array[] = []
    for (let size = 0; at < cells.length && size < batchBytes; at++) {
      for (const part of form.frame('ADDED', cells[at] as Cell, true)) {
        parts.push(part)
        size += part.length
      }
      form = form.later ?? form
    }
    yield parts
  }
  if (bookmark) yield form.bookmark(bookmark)
}
