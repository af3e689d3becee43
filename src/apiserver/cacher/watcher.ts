/**
 * One watch. It writes no faster than its client reads. A backlog is mostly references to cached objects, which all watchers share;
 * they are encoded when the client gets to them.
 */
import { expired, internalError, StatusError } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import type { ByteSink } from '../handler.js'
import type { Form, Frames } from './events.js'
import type { Filter } from './filter.js'

/** Limits the encoded backlog. Below it, a blocked client shares the frames of its group instead of encoding its own. */
const encodedBytesMax = 2 ** 20
/** How far a client may fall behind the changes before its watch ends with 410. Initial events do not count. */
const backlogBytesMax = 32 * 2 ** 20

export interface WatcherOptions {
  readonly sink: ByteSink
  readonly filter: Filter
  readonly form: Form
  readonly bookmarks: boolean
}

interface Waiting {
  readonly frames: Uint8Array | Iterator<Frames>
  readonly sizeBytes: number
  next?: Waiting
}

export class Watcher {
  readonly #sink: ByteSink
  readonly #form: Form
  #first: Waiting | undefined
  #last: Waiting | undefined
  #backlogBytes = 0
  #blocked = false
  #ended = false
  readonly bookmarks: boolean

  constructor({ sink, form, bookmarks }: WatcherOptions) {
    this.#sink = sink
    this.#form = form
    this.bookmarks = bookmarks
    sink.onClose(() => this.#discard())
  }

  /** False when these bytes should not be kept for this client: use `writeLazily` instead. */
  hasRoomFor(bytes: Uint8Array): boolean {
    return !this.#blocked || this.#backlogBytes + bytes.length <= encodedBytesMax
  }

  write(bytes: Uint8Array): void {
    if (this.#ended) return
    if (this.#blocked) this.#enqueue({ frames: bytes, sizeBytes: bytes.length })
    else this.#send(bytes)
  }

  /** Takes frames from the iterator as the client reads. `sizeBytes` counts toward the backlog until the last one is written. */
  writeLazily(frames: Iterator<Frames>, sizeBytes = 0): void {
    if (this.#ended) return
    this.#enqueue({ frames, sizeBytes })
    this.#flush()
  }

  /**
   * Ends the watch so that its client resumes from the last event. That would skip the rest of the initial events or of one
   * revision, so a watch that is in the middle of a sequence of frames ends with 410.
   */
  end(): void {
    if (this.#ended) return
    if (this.#first && !ArrayBuffer.isView(this.#first.frames))
      return this.fail(expired('the watch ended before the client had read all pending events'))
    this.#discard()
    this.#sink.end()
  }

  /** Drops the backlog and ends the watch with an ERROR event. */
  fail({ status }: StatusError): void {
    if (this.#ended) return
    this.#discard()
    this.#sink.write(this.#form.error(status))
    this.#sink.end()
  }

  #discard(): void {
    this.#ended = true
    this.#first = undefined
    this.#last = undefined
  }

  #enqueue(waiting: Waiting): void {
    if (this.#last) this.#last.next = waiting
    else this.#first = waiting
    this.#last = waiting
    this.#backlogBytes += waiting.sizeBytes
    if (this.#backlogBytes > backlogBytesMax) this.fail(expired('the client is reading watch events too slowly'))
  }

  #dequeue({ next, sizeBytes }: Waiting): void {
    this.#first = next
    if (!next) this.#last = undefined
    this.#backlogBytes -= sizeBytes
  }

  #flush(): void {
    try {
      while (this.#first && !this.#blocked) {
        const { frames } = this.#first
        const frame: Frames | undefined = ArrayBuffer.isView(frames) ? frames : frames.next().value
        if (!frame || frame === frames) this.#dequeue(this.#first)
        if (frame) this.#send(frame)
      }
    } catch (error) {
      this.fail(error instanceof StatusError ? error : internalError(messageOf(error)))
    }
  }

  #send(frames: Frames): void {
    const sink = this.#sink
    const hasRoom = ArrayBuffer.isView(frames) ? sink.write(frames) : (sink.writeBulk?.(frames) ?? sink.write(Buffer.concat(frames)))
    if (hasRoom) return
    this.#blocked = true
    this.#sink.drained().then(
      () => {
        this.#blocked = false
        this.#flush()
      },
      () => this.end(),
    )
  }
}
