import type { Status } from '../../api/types/meta-v1.js'
import type { UnknownObject } from '../../api/object.js'
import type { Filter } from './filter.js'
import { atRevision, type Cell, type Layout } from './cell.js'

export type EventType = 'ADDED' | 'MODIFIED' | 'DELETED'

/** The wire format of watch events, such as JSON, Table or protobuf. */
export interface Form {
  readonly name: string
  /** The format after the first event, if it differs. For example, a Table sends its columns only once. */
  readonly later?: Form
  /** Encodes one event. `bytes` is the object's JSON, including its resourceVersion. */
  frame(type: EventType, bytes: Uint8Array): Uint8Array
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

/** Encodes each event as one line of JSON. */
export const jsonForm: Form = {
  name: 'json',
  frame: (type, bytes) => concat([heads[type], bytes, tail]),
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
  #deletedBytes: Uint8Array | undefined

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
    return type && this.#frame(form, type, type === 'DELETED' ? this.#bytesOfDeleted() : (this.cell as Cell).bytes)
  }

  dropFrames(): void {
    this.#frames = undefined
    this.#deletedBytes = undefined
  }

  #frame(form: Form, type: EventType, bytes: Uint8Array): Uint8Array {
    const key = `${form.name}/${type}`
    this.#frames ??= new Map()
    let frame = this.#frames.get(key)
    if (!frame) this.#frames.set(key, (frame = form.frame(type, bytes)))
    return frame
  }

  /** Returns the last state with this event's revision, so that a client can resume from it. */
  #bytesOfDeleted(): Uint8Array {
    this.#deletedBytes ??= atRevision(this.#layout, this.old as Cell, this.revision)
    return this.#deletedBytes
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

/** Encodes a state as ADDED events, one at a time, followed by the bookmark if there is one. */
export function* initialFrames(cells: readonly Cell[], bookmark: UnknownObject | undefined, first: Form): Generator<Uint8Array> {
  let form = first
  for (const { bytes } of cells) {
    yield form.frame('ADDED', bytes)
    form = form.later ?? form
  }
  if (bookmark) yield form.bookmark(bookmark)
}

export function concat(parts: readonly Uint8Array[]): Uint8Array {
  let size = 0
  for (const part of parts) size += part.length
  const whole = new Uint8Array(size)
  let at = 0
  for (const part of parts) {
    whole.set(part, at)
    at += part.length
  }
  return whole
}
