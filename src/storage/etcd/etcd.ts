/**
 * The store contract on real etcd (3.4 to 3.6) over gRPC. Commits are transactions that compare mod_revision; reads are linearizable
 * unless asked otherwise.
 *
 * A write whose response was lost ends in success or in `unknownOutcome`, never in a failed comparison: the state that it failed
 * against may be its own. It is resent only when at most one of its copies can be applied.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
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
import { type ChannelTls, RpcError } from '../../base/node/grpc/channel.js'
import { grpcCode } from '../../base/node/grpc/status.js'
import { type CallOptions, Endpoints } from './endpoints.js'
import type { Fence } from './fence/fence.js'
import { afterKey, keyBytes, keyText, rangeEnd } from './keys.js'
import type { Message } from '../../base/proto-messages.js'
import { scaled } from '../../base/timeout-scale.js'
import { isRaisedForJson } from './raised-limit.js'
import * as rpc from './rpc.js'
import { UnansweredWrites } from './unanswered-writes.js'
import { WatchLanes } from './watch-lanes.js'

export interface EtcdOptions {
  /** http:// or https:// URLs of members of one cluster; the first is preferred. */
  readonly endpoints: readonly string[]
  readonly tls?: ChannelTls
  readonly clock: Clock
  readonly logger: Logger
  /** Chooses the cluster if the endpoints belong to several. The store starts and closes it. */
  readonly fence?: Fence | undefined
}

export function openEtcdStore(options: EtcdOptions): Store {
  if (options.endpoints.length === 0) throw new QuorateError('StoreUnknown', 'no etcd endpoint was specified')
  return new EtcdStore(options)
}

/** The size of the first page of a range. It is small enough to arrive well within the call's timeout. */
const pageEntriesFirst = 500
const pageEntriesMax = 10_000
const pageBytesWanted = 4 * 2 ** 20
/** etcd's own health check reads this key. */
const healthKey = keyBytes('health')
/**
 * A create requires that this key has not changed since the create was sent, so writing the key invalidates all creates in flight.
 * Without it, a delayed copy of a create could bring back an object that was created and deleted in the meantime.
 */
const fenceKey = keyBytes('quorate_create_fence')
const writeTimeoutMs = 5_000
const resendsMax = 4
/** The time allowed for resolving a lost create. On a busy host, an election can take most of it. */
const settleMs = 10_000

type Header = { readonly header?: { readonly revision: number; readonly raftTerm: number } | undefined }

class EtcdStore implements Store {
  readonly limitsSize = true
  readonly isRaisedForJson: () => Promise<boolean>
  readonly #clock: Clock
  readonly #endpoints: Endpoints
  readonly #lanes: WatchLanes
  readonly #unanswered: UnansweredWrites
  readonly #fence: Fence | undefined
  #closed = false
  /** The highest revision and Raft term in any response. */
  #seen = 0
  #term = 0

  constructor(options: EtcdOptions) {
    this.#clock = options.clock
    this.isRaisedForJson = () => isRaisedForJson(options.endpoints, { tls: options.tls, timeoutMs: scaled(writeTimeoutMs) })
    this.#endpoints = new Endpoints({ ...options, leavesSlowMember: true })
    this.#unanswered = new UnansweredWrites({
      clock: options.clock,
      read: async (key) => {
        const { kvs, header } = await this.#range({ key: keyBytes(key), keysOnly: true })
        return { revision: kvs[0]?.modRevision ?? 0, term: header?.raftTerm ?? 0 }
      },
    })
    this.#lanes = new WatchLanes({
      endpoints: this.#endpoints,
      clock: options.clock,
      logger: options.logger,
      seen: () => this.#seen,
      touch: (key) => this.#touch(keyBytes(key)),
      probe: () => this.ping(),
      get: (key, at) => this.get(key, { at }),
    })
    this.#fence = options.fence
    if (options.fence) this.#follow(options.fence)
  }

  async get(key: string, { at, serializable }: ReadOptions = {}): Promise<Entry | undefined> {
    const { kvs } = await this.#range({ key: keyBytes(key), revision: at, serializable })
    return kvs[0] && entryOf(kvs[0])
  }

  async range(prefix: string, { at, after, limit = Number.POSITIVE_INFINITY, serializable }: RangeOptions = {}): Promise<RangeResult> {
    const end = rangeEnd(prefix)
    let key = after !== undefined && after >= prefix ? afterKey(after) : prefix === '' ? Buffer.from([0]) : keyBytes(prefix)
    const entries: Entry[] = []
    let revision = at
    let count: number | undefined
    let pageEntries = pageEntriesFirst
    for (;;) {
      const page = await this.#range({
        key,
        rangeEnd: end,
        revision,
        limit: Math.min(limit - entries.length, pageEntries),
        serializable,
      })
      revision ??= page.header?.revision ?? 0
      count ??= page.count
      let bytes = 0
      for (const kv of page.kvs) {
        bytes += kv.value.length
        entries.push(entryOf(kv))
      }
      const last = page.kvs[page.kvs.length - 1]
      if (!page.more || !last || entries.length >= limit) return { entries, revision, more: count > entries.length, count }
      key = Buffer.concat([last.key, Buffer.from([0])])
      pageEntries = Math.max(10, Math.min(pageEntriesMax, Math.floor((pageBytesWanted * page.kvs.length) / Math.max(bytes, 1))))
    }
  }

  async commit(change: Change): Promise<CommitResult> {
    let lost: StoreUnavailableError | undefined
    for (let resends = 0; ; ) {
      const since = this.#seen
      try {
        const result = commitResult(await this.#transact(change, transactionOf(change, since)))
        if (result.ok) return result
        const wasFenced = change.expect === 'absent' && !result.current
        if (wasFenced) continue
        if (!lost) return result
      } catch (error) {
        if (!(error instanceof StoreUnavailableError) || !error.unknownOutcome) throw lost ?? error
        lost = error
        if (change.expect === 'any' || ++resends > resendsMax) throw lost
        // A key never has the same revision twice, so a comparison with a revision holds for one copy at most.
        if (change.expect !== 'absent') continue
        const created = await this.#settleCreation(change, since, lost)
        if (created) return created
        continue
      }
      throw lost
    }
  }

  watch(prefix: string, options: { from: number; signal: AbortSignal }): AsyncIterable<Batch> {
    return this.#lanes.watch(prefix, options.from, options.signal)
  }

  async revision(): Promise<number> {
    const { header } = await this.#range({ key: healthKey, countOnly: true })
    return header?.revision ?? 0
  }

  async requestProgress(prefix?: string): Promise<void> {
    this.#lanes.requestProgress(prefix)
  }

  async compact(revision: number): Promise<void> {
    await this.#call(
      rpc.methods.compact,
      rpc.compactionRequest.encode({ revision }),
      rpc.compactionResponse,
      { repeatable: true },
      revision,
    )
  }

  async grantLease(ttlSeconds: number): Promise<LeaseId> {
    // A retry is safe, because an unused lease expires.
    const request = rpc.leaseGrantRequest.encode({ ttl: Math.max(1, Math.ceil(ttlSeconds)) })
    return (await this.#call(rpc.methods.leaseGrant, request, rpc.leaseGrantResponse, { repeatable: true })).id
  }

  async revokeLease(id: LeaseId): Promise<void> {
    await this.#call(rpc.methods.leaseRevoke, rpc.leaseRevokeRequest.encode({ id }), rpc.leaseRevokeResponse, { repeatable: true })
  }

  async ping(signal?: AbortSignal): Promise<void> {
    await this.#range({ key: healthKey, countOnly: true }, signal)
  }

  async sizeBytes(): Promise<number> {
    return (await this.#call(rpc.methods.status, rpc.statusRequest.encode({}), rpc.statusResponse, { repeatable: true })).dbSize
  }

  async close(): Promise<void> {
    this.#closed = true
    this.#lanes.close()
    this.#unanswered.close()
    this.#endpoints.close()
    this.#fence?.close()
  }

  /** The revisions, terms and watches of one cluster mean nothing in another. */
  #follow(fence: Fence): void {
    let clusterId: string | undefined
    fence.onChange(() => {
      if (clusterId !== undefined && clusterId !== fence.clusterId) {
        this.#seen = 0
        this.#term = 0
        this.#lanes.failAll(new StoreUnavailableError('the etcd cluster was replaced'))
      }
      clusterId = fence.clusterId
    })
    fence.start()
  }

  async #range(request: Parameters<typeof rpc.rangeRequest.encode>[0], signal?: AbortSignal) {
    const options = { repeatable: true, signal }
    const seen = this.#seen
    const answer = await this.#call(rpc.methods.range, rpc.rangeRequest.encode(request), rpc.rangeResponse, options, request.revision)
    const revision = answer.header?.revision ?? seen
    // A linearizable read is never older than an earlier response, unless etcd was restored from a snapshot.
    if (revision < seen && !request.serializable) {
      this.#seen = revision
      this.#term = answer.header?.raftTerm ?? 0
      const error = new StoreUnavailableError(`the etcd revision went back from ${seen} to ${revision}`)
      this.#lanes.failAll(error)
      // The caller may hold a cache that is ahead of this response and has not been discarded yet.
      throw error
    }
    return answer
  }

  /** Writes a key whose value means nothing. */
  async #touch(key: Uint8Array): Promise<void> {
    await this.#call(rpc.methods.put, rpc.putRequest.encode({ key, value: keyBytes('quorate') }), rpc.putResponse, { repeatable: true })
  }

  async #call<Out>(path: string, request: Uint8Array, response: Message<Out>, options: CallOptions, at = 0) {
    if (this.#closed) throw new StoreUnavailableError('the store was closed')
    let bytes: Buffer
    try {
      bytes = await this.#endpoints.call(path, request, options)
    } catch (error) {
      throw error instanceof RpcError ? this.#errorOf(error, options, at) : error
    }
    const answer = response.decode(bytes)
    const { revision = 0, raftTerm = 0 } = (answer as Header).header ?? {}
    this.#seen = Math.max(this.#seen, revision)
    this.#term = Math.max(this.#term, raftTerm)
    return answer
  }

  async #transact({ key, expect }: Change, request: Uint8Array) {
    const call = (onStart?: CallOptions['onStart']) =>
      this.#call(rpc.methods.txn, request, rpc.txnResponse, { repeatable: false, timeoutMs: writeTimeoutMs, onStart })
    // An unconditional write could be applied twice, so it is never abandoned and resent.
    if (expect === 'any') return call()
    let cancelAttempt: Cancel | undefined
    const revision = expect === 'absent' ? 0 : expect
    const write = { key, revision, term: this.#term, sentAtMs: this.#clock.monotonic(), giveUp: () => cancelAttempt?.() }
    this.#unanswered.add(write)
    try {
      return await call((cancel) => (cancelAttempt = cancel))
    } finally {
      this.#unanswered.delete(write)
    }
  }

  /**
   * Resolves a create whose response was lost: returns its result if it was applied, or undefined if it was not and never will be.
   * Throws `error` if that cannot be determined. Values are assumed to be unique, as those of objects with a UID are.
   */
  async #settleCreation({ key, value }: Change, since: number, error: StoreUnavailableError): Promise<CommitResult | undefined> {
    const ending = new AbortController()
    const cancel = this.#clock.timer(scaled(settleMs), () => ending.abort())
    try {
      const current = await this.get(key)
      if (current?.version === 1 && isSame(current.value, value)) return { ok: true, revision: current.revision }
      await this.#touch(fenceKey)
      const until = this.#seen
      const batches = this.#lanes.watch(key, since + 1, ending.signal, { withProgress: true })
      for await (const { events, revision } of batches) {
        const made = events.find((event) => event.type === 'put' && event.key === key && isSame(event.value, value))
        if (made) return { ok: true, revision: made.revision }
        if (revision >= until) return undefined
      }
    } catch {
      // The outcome stays unknown if the reads fail.
    } finally {
      cancel()
      ending.abort()
    }
    throw error
  }

  #errorOf(error: RpcError, { repeatable }: CallOptions, at: number): Error {
    const { message } = error
    if (error.code === grpcCode.outOfRange && message.includes('compacted')) return new CompactedError(at)
    if (error.code === grpcCode.outOfRange && message.includes('future revision')) return new FutureRevisionError(this.#seen)
    // etcd's gRPC server rejects a request that is far over the limit before etcd itself sees it.
    const isFarTooLarge = error.code === grpcCode.resourceExhausted && !repeatable && message.includes('received message larger than max')
    if (isFarTooLarge || (error.code === grpcCode.invalidArgument && message.includes('too large'))) {
      return new QuorateError('RequestTooLarge', `the store rejected the object: ${message}`, {
        remedy: "Make the object smaller, or raise etcd's --max-request-bytes.",
        cause: error,
      })
    }
    const wasRejected = /no leader|proposal dropped|too many requests|database space exceeded/.test(message)
    const unavailableCodes = [
      grpcCode.unavailable,
      grpcCode.deadlineExceeded,
      grpcCode.resourceExhausted,
      grpcCode.internal,
      grpcCode.cancelled,
    ]
    if (unavailableCodes.some((each) => each === error.code))
      return new StoreUnavailableError(`etcd is unavailable: ${message}`, {
        unknownOutcome: !repeatable && error.sent && !wasRejected,
        cause: error,
      })
    return new QuorateError('StoreRefused', message, { cause: error })
  }
}

/** `since` is the latest revision known to the sender. */
function transactionOf({ key: text, expect, value, lease }: Change, since: number): Uint8Array {
  const key = keyBytes(text)
  const fence =
    expect === 'absent' ? [{ result: rpc.compareResult.less, target: rpc.compareTarget.mod, key: fenceKey, modRevision: since + 1 }] : []
  const compare =
    expect === 'any' && value !== undefined
      ? []
      : expect === 'any'
        ? [{ result: rpc.compareResult.greater, target: rpc.compareTarget.version, key, version: 0 }]
        : [{ result: rpc.compareResult.equal, target: rpc.compareTarget.mod, key, modRevision: expect === 'absent' ? 0 : expect }]
  const success = [value === undefined ? { deleteRange: { key } } : { put: { key, value, lease } }]
  return rpc.txnRequest.encode({ compare: [...compare, ...fence], success, failure: [{ range: { key } }] })
}

function commitResult({ header, succeeded, responses }: ReturnType<typeof rpc.txnResponse.decode>): CommitResult {
  const revision = header?.revision ?? 0
  if (succeeded) return { ok: true, revision }
  const kv = responses[0]?.range?.kvs[0]
  return { ok: false, current: kv && entryOf(kv), revision }
}

function isSame(a: Uint8Array, b: Uint8Array | undefined): boolean {
  return b !== undefined && Buffer.compare(a, b) === 0
}

function entryOf({ key, value, modRevision, createRevision, version, lease }: rpc.KeyValue): Entry {
  // Copy the value, because it is a slice of a larger response.
  const entry = { key: keyText(key), value: new Uint8Array(value), revision: modRevision, createRevision, version }
  return lease === '0' ? entry : { ...entry, lease }
}
