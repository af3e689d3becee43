/**
 * Implements Store over the framed protocol, with concurrent requests on one connection. If the connection breaks, writes in flight fail
 * with an unknown outcome, watches end, and the next request reconnects.
 */
import { connect as connectPlain, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { Cancel, Clock } from '../../base/clock.js'
import { Deadlines } from '../../base/deadlines.js'
import { messageOf } from '../../base/errors.js'
import { scaled } from '../../base/timeout-scale.js'
import {
  type Batch,
  type Change,
  type CommitResult,
  CompactedError,
  type Entry,
  FutureRevisionError,
  type LeaseId,
  type RangeOptions,
  type RangeResult,
  type ReadOptions,
  type Store,
  StoreUnavailableError,
} from '../store.js'
import { type BatchHead, type EntryHead, type Frame, FrameReader, Outgoing, Values } from './frame.js'
import type { ErrorBody, FramedAddress, RequestHead } from './server.js'
import { type UpgradeAddress, upgradedSocket } from './upgrade.js'
import { TransientMap } from '../../base/transient-map.js'

export interface FramedClientOptions {
  readonly address: FramedAddress | UpgradeAddress
  readonly clock: Clock
  /** A request that takes longer fails and closes the connection. Defaults to 5 seconds. */
  readonly requestTimeoutMs?: number
}

interface ResponseHead {
  readonly i: number
  readonly e?: ErrorBody
  readonly r?: unknown
  readonly rev?: number
  readonly more?: boolean
  readonly count?: number
  readonly ok?: 0 | 1
  readonly w?: BatchHead[]
}

interface Pending {
  readonly kind: 'read' | 'write' | 'watch'
  /** Absent for a watch, which has no deadline. */
  readonly cancelDeadline?: Cancel
  resolve(answer: ResponseHead, payload: Buffer): void
  reject(error: Error): void
}

interface Reply {
  readonly answer: ResponseHead
  readonly payload: Buffer
}

export function connectFramed(options: FramedClientOptions): Store {
  return new FramedClient(options)
}

class FramedClient implements Store {
  readonly #options: FramedClientOptions
  /** Holds a promise while the client is connecting. */
  #connection: Wire | Promise<Wire> | undefined
  #closed = false

  constructor(options: FramedClientOptions) {
    this.#options = options
  }

  async get(key: string, { at }: ReadOptions = {}): Promise<Entry | undefined> {
    const { answer, payload } = await this.#request({ m: 'get', k: key, at })
    return answer.r ? new Values(payload).entry(answer.r as EntryHead) : undefined
  }

  async range(prefix: string, { at, after, limit }: RangeOptions = {}): Promise<RangeResult> {
    const { answer, payload } = await this.#request({ m: 'range', k: prefix, at, after, limit })
    const values = new Values(payload)
    return {
      entries: (answer.r as EntryHead[]).map((head) => values.entry(head)),
      revision: answer.rev ?? 0,
      more: answer.more ?? false,
      count: answer.count ?? 0,
    }
  }

  async commit({ key, expect, value, lease }: Change): Promise<CommitResult> {
    const { answer, payload } = await this.#request({ m: 'commit', k: key, x: expect, v: value && 1, lease }, value, true)
    const revision = answer.rev ?? 0
    if (answer.ok === 1) return { ok: true, revision }
    return { ok: false, current: answer.r ? new Values(payload).entry(answer.r as EntryHead) : undefined, revision }
  }

  async *watch(prefix: string, { from, signal }: { from: number; signal: AbortSignal }): AsyncIterable<Batch> {
    if (signal.aborted) return
    const wire = await this.#wire()
    const queue: Batch[] = []
    let failure: Error | undefined
    let wake: (() => void) | undefined
    const notify = () => wake?.()
    const id = wire.open(
      { m: 'watch', k: prefix, n: from },
      {
        kind: 'watch',
        resolve: ({ w = [] }, payload) => {
          const values = new Values(payload)
          for (const [revision, heads] of w) queue.push({ revision, events: heads.map((head) => values.event(head)) })
          notify()
        },
        reject: (error) => {
          failure = error
          notify()
        },
      },
    )
    signal.addEventListener('abort', notify, { once: true })
    try {
      while (!signal.aborted) {
        for (const batch of queue.splice(0)) yield batch
        if (queue.length > 0) continue
        if (failure) throw failure
        await new Promise<void>((resolve) => {
          wake = resolve
          if (queue.length > 0 || failure || signal.aborted) resolve()
        })
      }
    } finally {
      signal.removeEventListener('abort', notify)
      wire.end(id)
    }
  }

  async revision(): Promise<number> {
    return (await this.#request({ m: 'revision' })).answer.r as number
  }

  async requestProgress(prefix?: string): Promise<void> {
    await this.#request({ m: 'progress', k: prefix })
  }

  async compact(revision: number): Promise<void> {
    await this.#request({ m: 'compact', n: revision })
  }

  async grantLease(ttlSeconds: number): Promise<LeaseId> {
    return (await this.#request({ m: 'grant', n: ttlSeconds })).answer.r as LeaseId
  }

  async revokeLease(id: LeaseId): Promise<void> {
    await this.#request({ m: 'revoke', lease: id }, undefined, true)
  }

  async ping(): Promise<void> {
    await this.revision()
  }

  async sizeBytes(): Promise<number> {
    return (await this.#request({ m: 'size' })).answer.r as number
  }

  async close(): Promise<void> {
    this.#closed = true
    const wire = await Promise.resolve(this.#connection).catch(() => undefined)
    wire?.destroy()
  }

  #request(head: Omit<RequestHead, 'i'>, value?: Uint8Array, isWrite = false): Promise<Reply> {
    const wire = this.#wire()
    return wire instanceof Wire ? wire.ask(head, value, isWrite) : wire.then((made) => made.ask(head, value, isWrite))
  }

  #wire(): Wire | Promise<Wire> {
    if (this.#closed) return Promise.reject(new StoreUnavailableError('the store was closed'))
    return (this.#connection ??= this.#connect())
  }

  #connect(): Promise<Wire> {
    const forget = () => {
      this.#connection = undefined
    }
    const connecting = openWire(this.#options, forget)
    connecting.then((wire) => (this.#connection = wire), forget)
    return connecting
  }
}

async function openWire(options: FramedClientOptions, onClose: () => void): Promise<Wire> {
  const { address } = options
  try {
    return new Wire(await ('url' in address ? upgradedSocket(address) : connectedSocket(address)), options, onClose)
  } catch (error) {
    throw new StoreUnavailableError(`the connection failed: ${messageOf(error)}`, { cause: error })
  }
}

function connectedSocket(address: FramedAddress): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket: Socket =
      'path' in address
        ? connectPlain(address.path)
        : connectTls({ ...address.tls, host: address.host, port: address.port, minVersion: 'TLSv1.2' })
    socket.once('error', reject)
    socket.once('path' in address ? 'connect' : 'secureConnect', () => {
      socket.off('error', reject)
      resolve(socket)
    })
  })
}

/**
 * One connection and its pending requests. Events are delivered one event loop turn after the responses that arrived with them. A writer
 * then already has the object when its event arrives, and need not decode it again.
 */
class Wire {
  readonly #socket: Socket
  readonly #deadlines: Deadlines
  readonly #giveUp: () => void
  readonly #onClose: () => void
  readonly #reader = new FrameReader()
  readonly #pending = new TransientMap<number, Pending>()
  readonly #outgoing = new Outgoing()
  #events: Frame[] = []
  #flushing = false
  /** The number of reads and writes that are waiting for a response. */
  #unanswered = 0
  #nextId = 1
  #failure: Error | undefined

  constructor(socket: Socket, { clock, requestTimeoutMs = scaled(5_000) }: FramedClientOptions, onClose: () => void) {
    this.#socket = socket
    this.#deadlines = new Deadlines(clock, requestTimeoutMs)
    this.#giveUp = () => this.destroy(new Error(`no response within ${requestTimeoutMs} ms`))
    this.#onClose = onClose
    socket.setNoDelay(true)
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const frame of this.#reader.push(chunk)) this.#receive(frame)
      } catch (error) {
        this.destroy(error as Error)
      }
    })
    socket.on('error', (error) => this.destroy(error))
    socket.once('close', () => this.destroy())
  }

  ask(head: Omit<RequestHead, 'i'>, value: Uint8Array | undefined, isWrite: boolean): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const cancelDeadline = this.#deadlines.add(this.#giveUp)
      const answered = (answer: ResponseHead, payload: Buffer) => resolve({ answer, payload })
      this.open(head, { kind: isWrite ? 'write' : 'read', cancelDeadline, resolve: answered, reject }, value)
    })
  }

  open(head: Omit<RequestHead, 'i'>, pending: Pending, value?: Uint8Array): number {
    const i = this.#nextId++
    if (this.#failure) {
      pending.cancelDeadline?.()
      queueMicrotask(() => pending.reject(new StoreUnavailableError('the connection to the store was lost')))
      return i
    }
    this.#pending.set(i, pending)
    this.#outgoing.add({ i, ...head }, value && [value])
    if (pending.kind !== 'watch') this.#unanswered++
    // Send a lone write immediately, so that an idle store can start on it.
    if (pending.kind === 'write' && this.#unanswered === 1 && !this.#flushing) this.#socket.write(this.#outgoing.take())
    else this.#flush()
    return i
  }

  /** Batches the frames of this event loop turn, because a system call costs more than a frame. */
  #flush(): void {
    if (this.#flushing) return
    this.#flushing = true
    setImmediate(() => {
      this.#flushing = false
      if (!this.#socket.destroyed) this.#socket.write(this.#outgoing.take())
    })
  }

  /** Ends a watch. */
  end(id: number): void {
    if (!this.#pending.take(id) || this.#failure) return
    this.#outgoing.add({ i: 0, m: 'end', n: id })
    this.#flush()
  }

  destroy(cause: Error = new Error('the connection was closed')): void {
    if (this.#failure) return
    this.#failure = cause
    const pending = this.#pending.takeAll()
    for (const { cancelDeadline } of pending) cancelDeadline?.()
    this.#deadlines.close()
    // The next request reconnects.
    this.#onClose()
    this.#socket.destroy()
    const message = `the connection to the store was lost: ${cause.message}`
    for (const { kind, reject } of pending) reject(new StoreUnavailableError(message, { unknownOutcome: kind === 'write', cause }))
  }

  #receive(frame: Frame): void {
    const answer = frame.header as ResponseHead
    const pending = this.#pending.get(answer.i)
    if (pending?.kind !== 'watch') return this.#settle(frame)
    if (this.#events.length === 0) setImmediate(() => this.#deliverEvents())
    this.#events.push(frame)
  }

  #deliverEvents(): void {
    const events = this.#events
    this.#events = []
    for (const event of events) this.#settle(event)
  }

  #settle({ header, payload }: Frame): void {
    const answer = header as ResponseHead
    const pending = this.#pending.get(answer.i)
    if (!pending) return
    pending.cancelDeadline?.()
    if (pending.kind !== 'watch') this.#unanswered--
    if (pending.kind !== 'watch' || answer.e) this.#pending.take(answer.i)
    if (answer.e) pending.reject(errorOf(answer.e))
    else pending.resolve(answer, payload)
  }
}

function errorOf({ n, t, r = 0, u }: ErrorBody): Error {
  if (n === 'compacted') return new CompactedError(r)
  if (n === 'future') return new FutureRevisionError(r)
  return n === 'unavailable' ? new StoreUnavailableError(t, { unknownOutcome: u === 1 }) : new Error(t)
}
