/**
 * The wire format of the framed protocol. A frame has a 4-byte length of the rest, a 4-byte header length, a JSON header, and the
 * concatenated values, whose lengths are in the header. The format is private: both ends run the same version of Quorate.
 */
import type { Batch, Entry, StoreEvent } from '../store.js'

/** A larger frame is treated as a protocol error. A single value is at most a few MiB. */
export const frameBytesMax = 512 * 2 ** 20

export interface Frame {
  readonly header: unknown
  readonly payload: Buffer
}

/** Collects the frames of one write, so that each byte is copied only once. */
export class Outgoing {
  #frames: { readonly header: string; readonly values: readonly Uint8Array[] }[] = []
  #sizeBytes = 0

  add(header: unknown, values: readonly Uint8Array[] = []): void {
    const text = JSON.stringify(header)
    this.#frames.push({ header: text, values })
    this.#sizeBytes += 8 + Buffer.byteLength(text)
    for (const value of values) this.#sizeBytes += value.length
  }

  take(): Buffer {
    const bytes = Buffer.allocUnsafe(this.#sizeBytes)
    let at = 0
    for (const { header, values } of this.#frames) {
      const start = at
      at += 8 + bytes.write(header, start + 8)
      bytes.writeUInt32BE(at - start - 8, start + 4)
      for (const value of values) {
        bytes.set(value, at)
        at += value.length
      }
      bytes.writeUInt32BE(at - start - 4, start)
    }
    this.#frames = []
    this.#sizeBytes = 0
    return bytes
  }
}

const noPayload = Buffer.alloc(0)

/** Reassembles frames from the chunks of a stream. */
export class FrameReader {
  #held: Buffer[] = []
  #heldBytes = 0
  #wanted = 4

  /** Returns the frames that this chunk completes. Throws if the data is not a valid frame. */
  push(chunk: Buffer): Frame[] {
    this.#held.push(chunk)
    this.#heldBytes += chunk.length
    if (this.#heldBytes < this.#wanted) return []
    const bytes = this.#held.length === 1 ? chunk : Buffer.concat(this.#held, this.#heldBytes)
    const frames: Frame[] = []
    let at = 0
    this.#wanted = 4
    while (at + 4 <= bytes.length) {
      const size = bytes.readUInt32BE(at)
      if (size < 4 || size > frameBytesMax)
        throw new Error(`invalid frame size of ${size} bytes: the peer does not use the framed store protocol`)
      const end = at + 4 + size
      if (end > bytes.length) {
        this.#wanted = 4 + size
        break
      }
      const headerEnd = at + 8 + bytes.readUInt32BE(at + 4)
      if (headerEnd > end) throw new Error('invalid frame: the header is longer than the frame')
      const payload = headerEnd === end ? noPayload : bytes.subarray(headerEnd, end)
      frames.push({ header: JSON.parse(bytes.toString('utf8', at + 8, headerEnd)), payload })
      at = end
    }
    this.#held = at < bytes.length ? [bytes.subarray(at)] : []
    this.#heldBytes = bytes.length - at
    return frames
  }
}

/** [key, value length, revision, create revision, version, lease] */
export type EntryHead = [string, number, number, number, number, string?]
/** An EntryHead for a put, or [key, revision] for a deletion. */
export type EventHead = EntryHead | [string, number]

export function entryHead({ key, value, revision, createRevision, version, lease }: Entry): EntryHead {
  return lease === undefined
    ? [key, value.length, revision, createRevision, version]
    : [key, value.length, revision, createRevision, version, lease]
}

/** Splits a payload into values, in the order of their headers. Each value is a slice of a larger buffer, so copy it to keep it. */
export class Values {
  readonly #payload: Buffer
  #at = 0

  constructor(payload: Buffer) {
    this.#payload = payload
  }

  entry([key, length, revision, createRevision, version, lease]: EntryHead): Entry {
    const value = this.#payload.subarray(this.#at, this.#at + length)
    this.#at += length
    return lease === undefined
      ? { key, value, revision, createRevision, version }
      : { key, value, revision, createRevision, version, lease }
  }

  event(head: EventHead): StoreEvent {
    if (head.length === 2) return { type: 'delete', key: head[0], revision: head[1] }
    return { type: 'put', ...this.entry(head as EntryHead) }
  }
}

export type BatchHead = [revision: number, events: EventHead[]]

export function batchHead(batch: Batch, values: Uint8Array[]): BatchHead {
  const events = batch.events.map((event): EventHead => {
    if (event.type === 'delete') return [event.key, event.revision]
    values.push(event.value)
    return entryHead(event)
  })
  return [batch.revision, events]
}
