/** Serves a Store over the framed protocol, on a Unix socket, a Windows pipe, or TLS with client certificates. */
import { chmodSync, mkdirSync, rmSync } from 'node:fs'
import { createServer as createPlainServer, type Server, type Socket } from 'node:net'
import { dirname } from 'node:path'
import { createServer as createTlsServer } from 'node:tls'
import { messageOf } from '../../base/errors.js'
import { isPipe } from '../../base/local-socket.js'
import type { Engine } from '../engine/engine.js'
import type { Subscription } from '../engine/watch-hub.js'
import { type Batch, CompactedError, FutureRevisionError, StoreUnavailableError } from '../store.js'
import { batchHead, entryHead, type Frame, FrameReader, Outgoing } from './frame.js'

export type FramedAddress =
  | { readonly path: string }
  | { readonly host: string; readonly port: number; readonly tls: { readonly ca: string; readonly cert: string; readonly key: string } }

export interface FramedServer {
  readonly port: number | undefined
  close(): Promise<void>
}

/** Batches that go into one frame of a watch. */
const batchesPerFrame = 256

export function serveFramed(engine: Engine, address: FramedAddress): Promise<FramedServer> {
  const sockets = new Set<Socket>()
  const onSocket = (socket: Socket) => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
    new Connection(engine, socket)
  }
  const server: Server =
    'path' in address
      ? createPlainServer(onSocket)
      : createTlsServer({ ...address.tls, requestCert: true, rejectUnauthorized: true, minVersion: 'TLSv1.2' }, onSocket)
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    const done = () => {
      if ('path' in address && !isPipe(address.path)) chmodSync(address.path, 0o600)
      const bound = server.address()
      resolve({
        port: typeof bound === 'object' && bound ? bound.port : undefined,
        close: () =>
          new Promise((closed) => {
            server.close(() => closed())
            for (const socket of sockets) socket.destroy()
          }),
      })
    }
    if ('path' in address) {
      if (!isPipe(address.path)) {
        mkdirSync(dirname(address.path), { recursive: true, mode: 0o700 })
        // Remove the socket of a killed process. The lock on the data directory guarantees that it is not in use.
        rmSync(address.path, { force: true })
      }
      server.listen(address.path, done)
    } else server.listen(address.port, address.host, done)
  })
}

/** Serves a connection that is already open. */
export function serveConnection(engine: Engine, socket: Socket): void {
  new Connection(engine, socket)
}

/** A request's header. `i` is the request ID, which the response repeats. */
export interface RequestHead {
  readonly i: number
  readonly m: 'get' | 'range' | 'commit' | 'revision' | 'progress' | 'compact' | 'grant' | 'revoke' | 'size' | 'watch' | 'end'
  readonly k?: string
  readonly at?: number
  readonly after?: string
  readonly limit?: number
  /** The `expect` field of a commit. */
  readonly x?: number | 'absent' | 'any'
  /** Set when the payload is the new value. */
  readonly v?: 1
  readonly lease?: string
  readonly n?: number
}

class Connection {
  readonly #engine: Engine
  readonly #socket: Socket
  readonly #reader = new FrameReader()
  readonly #watches = new Map<number, Subscription>()
  /** The IDs of the watches that have batches to send. */
  readonly #readable = new Set<number>()
  readonly #outgoing = new Outgoing()
  #flushing = false

  constructor(engine: Engine, socket: Socket) {
    this.#engine = engine
    this.#socket = socket
    socket.setNoDelay(true)
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const frame of this.#reader.push(chunk)) this.#serve(frame)
      } catch (error) {
        socket.destroy(error as Error)
      }
    })
    socket.on('drain', () => this.#flush())
    socket.on('error', () => socket.destroy())
    socket.once('close', () => {
      for (const i of this.#watches.keys()) this.#endWatch(i)
    })
  }

  #serve({ header, payload }: Frame): void {
    const head = header as RequestHead
    if (head.m === 'watch') return this.#watch(head)
    if (head.m === 'end') return this.#endWatch(head.n ?? 0)
    this.#answer(head, payload).catch((error: unknown) => this.#send({ i: head.i, e: errorBody(error) }))
  }

  async #answer(head: RequestHead, payload: Buffer): Promise<void> {
    const engine = this.#engine
    const { i, k = '', at, after, limit, lease, n = 0 } = head
    switch (head.m) {
      case 'commit': {
        const result = await engine.commit({ key: k, expect: head.x ?? 'any', value: head.v && payload, lease })
        if (result.ok) return this.#send({ i, ok: 1, rev: result.revision })
        const { current, revision } = result
        return this.#send({ i, ok: 0, rev: revision, r: current && entryHead(current) }, current && [current.value])
      }
      case 'get': {
        const entry = await engine.get(k, { at })
        return this.#send({ i, r: entry && entryHead(entry) }, entry && [entry.value])
      }
      case 'range': {
        const { entries, revision, more, count } = await engine.range(k, { at, after, limit })
        const values = entries.map((entry) => entry.value)
        return this.#send({ i, r: entries.map(entryHead), rev: revision, more, count }, values)
      }
      case 'revision':
        return this.#send({ i, r: await engine.revision() })
      case 'progress':
        await engine.requestProgress(head.k)
        return this.#send({ i })
      case 'compact':
        await engine.compact(n)
        return this.#send({ i })
      case 'grant':
        return this.#send({ i, r: await engine.grantLease(n) })
      case 'revoke':
        await engine.revokeLease(lease ?? '')
        return this.#send({ i })
      case 'size':
        return this.#send({ i, r: await engine.sizeBytes() })
      default:
        throw new Error(`unknown request ${JSON.stringify(head.m)}`)
    }
  }

  #watch({ i, k = '', n = 0 }: RequestHead): void {
    try {
      const subscription = this.#engine.subscribe(k, n)
      this.#watches.set(i, subscription)
      subscription.onReadable = () => this.#onReadable(i)
      if (subscription.readable) this.#onReadable(i)
    } catch (error) {
      this.#send({ i, e: errorBody(error) })
    }
  }

  #send(header: object, values?: readonly Uint8Array[]): void {
    this.#outgoing.add(header, values)
    this.#flush()
  }

  /**
   * Sends the responses and events of this turn in one write, because waking the peer is the largest cost. While the peer reads too slowly,
   * events stay in their subscriptions.
   */
  #flush(): void {
    if (this.#flushing) return
    this.#flushing = true
    // Responses and events come from promise callbacks. A tick that one of them schedules runs after all of them.
    process.nextTick(() => {
      this.#flushing = false
      if (this.#socket.destroyed) return
      if (!this.#socket.writableNeedDrain) this.#takeEvents()
      const bytes = this.#outgoing.take()
      if (bytes.length > 0) this.#socket.write(bytes)
    })
  }

  #takeEvents(): void {
    const readable = [...this.#readable]
    this.#readable.clear()
    for (const i of readable) {
      const subscription = this.#watches.get(i)
      if (!subscription?.readable) continue
      try {
        const batches = subscription.take()
        for (let at = 0; at < batches.length; at += batchesPerFrame) this.#addBatches(i, batches.slice(at, at + batchesPerFrame))
        // A subscription that is catching up reads the history in chunks.
        if (subscription.readable) setImmediate(() => this.#onReadable(i))
      } catch (error) {
        this.#endWatch(i)
        this.#outgoing.add({ i, e: errorBody(error) })
      }
    }
  }

  #onReadable(i: number): void {
    this.#readable.add(i)
    this.#flush()
  }

  #addBatches(i: number, batches: readonly Batch[]): void {
    const values: Uint8Array[] = []
    this.#outgoing.add({ i, w: batches.map((batch) => batchHead(batch, values)) }, values)
  }

  #endWatch(i: number): void {
    const subscription = this.#watches.get(i)
    if (!subscription) return
    this.#watches.delete(i)
    subscription.onReadable = undefined
    subscription.close()
  }
}

export interface ErrorBody {
  readonly n: 'compacted' | 'future' | 'unavailable' | 'other'
  readonly t: string
  readonly r?: number
  /** Set when a write may have been applied. */
  readonly u?: 1
}

function errorBody(error: unknown): ErrorBody {
  if (error instanceof CompactedError) return { n: 'compacted', t: error.message, r: error.compactedRevision }
  if (error instanceof FutureRevisionError) return { n: 'future', t: error.message, r: error.currentRevision }
  if (error instanceof StoreUnavailableError) return { n: 'unavailable', t: error.message, u: error.unknownOutcome ? 1 : undefined }
  return { n: 'other', t: messageOf(error) }
}
