import type { Status } from '../../api/types/meta-v1.js'
import type { UnknownObject } from '../../api/object.js'
import type { Filter } from './filter.js'
import { atRevision, type Cell, type Layout } from './cell.js'

export type EventType = 'ADDED' | 'MODIFIED' | 'DELETED'

/** How objects of a watch are spelled: JSON by default; others (Table, protobuf) make their frames on demand. */
export interface Form {
  readonly name: string
  /** How the events after a watch's first are spelled, where that differs: a Table names its columns once. */
  readonly later?: Form
  /** One event as it goes on the wire. `bytes` is the object as JSON under the right resourceVersion. */
  frame(type: EventType, bytes: Uint8Array): Uint8Array
  bookmark(object: UnknownObject): Uint8Array
  /** The event that a watch ends with when it cannot go on. */
  error(status: Status): Uint8Array
}

const encoder = new TextEncoder()
const heads: Readonly<Record<EventType, Uint8Array>> = {
  ADDED: encoder.encode('{"type":"ADDED","object":'),
  MODIFIED: encoder.encode('{"type":"MODIFIED","object":'),
  DELETED: encoder.encode('{"type":"DELETED","object":'),
}
const tail = encoder.encode('}\n')

/** A line of JSON an event (API concepts: watch). */
export const jsonForm: Form = {
  name: 'json',
  frame: (type, bytes) => concat([heads[type], bytes, tail]),
  bookmark: (object) => encoder.encode(`${JSON.stringify({ type: 'BOOKMARK', object })}\n`),
  error: (object) => encoder.encode(`${JSON.stringify({ type: 'ERROR', object })}\n`),
}

/**
 * One change of one object, framed at most once for each form and type while it is being handed out. Afterwards the frames are
 * dropped: they are copies of the object, and few watches ever begin in the past.
 */
export class CacheEvent {
  readonly #layout: Layout
  #frames: Map<string, Uint8Array> | undefined
  #deletedBytes: Uint8Array | undefined

  /** `cell` is undefined when the object was deleted, `old` when it was made. */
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

  /** Bytes of the object. */
  get size(): number {
    return ((this.cell ?? this.old) as Cell).bytes.length
  }

  /**
   * What this change is to a reader who sees only what the filter lets through: an object that begins to match was added, one
   * that stops matching was deleted. undefined: nothing.
   */
  typeFor(filter: Filter): EventType | undefined {
    if (!this.key.startsWith(filter.prefix)) return undefined
    const { matches } = filter
    const is = this.cell !== undefined && (!matches || matches(this.cell))
    const was = this.old !== undefined && (!matches || matches(this.old))
    if (is) return was ? 'MODIFIED' : 'ADDED'
    return was ? 'DELETED' : undefined
  }

  /** The change as it goes on the wire to such a reader. */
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

  /** The last state under the revision of the change, so that a reader can go on from there. */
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
