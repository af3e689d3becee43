/**
 * Ties an API server to one etcd cluster, and fences it when a restore or recovery has replaced that cluster. It queries the cluster's
 * current and former members before the first use, periodically, and after the process was suspended. It cannot detect a successor that it
 * cannot reach. It writes to another cluster only after `unfence`, or if that cluster runs on the host of one of its members. This file has
 * the timers and the I/O, and fence-state.ts has the decisions.
 */
import type { Cancel } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { scaled } from '../../../base/timeout-scale.js'
import { retried, warning } from '../../../base/warning.js'
import { FenceState, type PendingRecord } from './fence-state.js'
import { MemberViews, type MemberViewsOptions } from './member-views.js'
import { rejoinCommand, type Replacement } from './records.js'

export interface FenceOptions extends MemberViewsOptions {
  readonly endpoints: readonly string[]
  readonly logger: Logger
}

const checkEveryMs = 5_000
/** A member that does not respond may be the one that is being recovered, so each tick queries it. */
const tickMs = 1_000
/** After a power failure, the recovered member can be a moment later than this server. */
const startupTickMs = 250
const startupMs = 60_000
/** A longer time without a tick or request means that the process or its host was suspended. */
const suspendedMs = 3_000
/** How long a check waits for members that hang. It allows for one retransmission. A later response still counts. */
const patienceMs = 2_000
const patienceStepMs = 100

/** Returns the time within which every running API server notices a fence that is stored in its cluster. */
export function fenceNoticeMs(): number {
  return checkEveryMs + tickMs + scaled(patienceMs)
}

export class Fence {
  readonly #options: FenceOptions
  readonly #views: MemberViews
  readonly #listeners: (() => void)[] = []
  readonly #state: FenceState
  readonly #storing = new Set<string>()
  #clusterId: string | undefined
  #reason: string | undefined
  #checking: Promise<void> | undefined
  #resuming: Promise<void> | undefined
  #startedAtMs = 0
  #checkedAtMs = 0
  #awakeAt = { monotonic: 0, wall: 0 }
  #cancelTick: Cancel | undefined

  constructor(options: FenceOptions) {
    this.#options = options
    this.#views = new MemberViews(options, () => this.#evaluate())
    this.#state = new FenceState(options.endpoints, this.#views, fenceNoticeMs())
  }

  /** The ID of the cluster in use. It is undefined until a check has found one. */
  get clusterId(): string | undefined {
    return this.#clusterId
  }

  /** Why the API server must not serve, and how to fix that. It is undefined unless the server is fenced. */
  get reason(): string | undefined {
    return this.#reason
  }

  start(): void {
    this.#markAwake()
    this.#startedAtMs = this.#options.clock.monotonic()
    this.#scheduleTick(startupTickMs)
    void this.#check()
  }

  close(): void {
    this.#cancelTick?.()
    this.#cancelTick = undefined
    this.#views.retain([])
  }

  /** Calls `listener` after each change of `clusterId` or `reason`. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** After a suspension, returns the check that must end before anything is served. Requests can arrive before any timer fires. */
  pending(): Promise<void> | undefined {
    if (!this.#cancelTick) return undefined
    const { clock } = this.#options
    // The monotonic clock stops while a host sleeps.
    const gapMs = Math.max(clock.monotonic() - this.#awakeAt.monotonic, clock.now() - this.#awakeAt.wall)
    this.#markAwake()
    if (gapMs > scaled(suspendedMs)) {
      this.#views.reconnect()
      const resuming: Promise<void> = this.#queryAndChoose().then(() => {
        // A check that was suspended itself proves nothing.
        const latest = this.pending()
        if (latest !== resuming) return latest
        this.#resuming = undefined
        return undefined
      })
      this.#resuming = resuming
    }
    return this.#resuming
  }

  /** Returns why no request may be sent to an endpoint, or undefined. */
  objectionToRequest(url: string): string | undefined {
    const view = this.#views.at(url)
    return view && this.#clusterId !== undefined ? this.objectionTo(view.clusterId) : this.#reason
  }

  /** Returns why a response from a cluster must be discarded, or undefined. An unexpected cluster is checked first. */
  async objectionToResponse(clusterId: string): Promise<string | undefined> {
    if (this.objectionTo(clusterId) !== undefined) await this.#check()
    await this.pending()
    return this.objectionTo(clusterId)
  }

  /** Returns why a cluster cannot be used as of the last check, or undefined. */
  objectionTo(clusterId: string): string | undefined {
    // Some other implementations of etcd's API report no cluster ID.
    if (this.#reason !== undefined || clusterId === this.#clusterId || clusterId === '0') return this.#reason
    if (this.#clusterId === undefined) return 'the member has not reported its member list yet'
    return `the member belongs to etcd cluster ${hex(clusterId)}, but this API server uses ${hex(this.#clusterId)}`
  }

  #markAwake(): void {
    const { clock } = this.#options
    this.#awakeAt = { monotonic: clock.monotonic(), wall: clock.now() }
  }

  #scheduleTick(delayMs: number): void {
    const { clock } = this.#options
    this.#cancelTick = clock.timer(clock.roughly(delayMs), () => {
      void this.pending()
      if (clock.monotonic() - this.#checkedAtMs >= checkEveryMs) void this.#check()
      const silent = this.#reason === undefined ? this.#state.silentMembers() : []
      for (const url of silent) void this.#views.read(url)
      const isStarting = clock.monotonic() - this.#startedAtMs < startupMs
      this.#scheduleTick(isStarting && silent.length > 0 ? startupTickMs : tickMs)
    })
  }

  #check(): Promise<void> {
    this.#checking ??= this.#queryAndChoose().finally(() => (this.#checking = undefined))
    return this.#checking
  }

  async #queryAndChoose(): Promise<void> {
    const { clock } = this.#options
    const startMs = clock.monotonic()
    this.#checkedAtMs = startMs
    const queried = new Set<string>()
    // The responses can name more members.
    while (this.#cancelTick) {
      const targets = this.#state.targets()
      const urls = targets.filter((url) => !queried.has(url))
      this.#views.retain(targets)
      if (urls.length === 0) {
        for (const record of this.#state.choose({ startMs, endMs: clock.monotonic(), timeOfDayMs: clock.now() })) void this.#store(record)
        return this.#publish()
      }
      for (const url of urls) queried.add(url)
      await this.#waitFor(Promise.all(urls.map((url) => this.#views.read(url))))
    }
  }

  /** Counts short steps instead of the time, so that a busy process does not take its own delay for an unreachable member. */
  async #waitFor(reads: Promise<unknown>): Promise<void> {
    const ended = new AbortController()
    void reads.then(() => ended.abort())
    for (let ms = 0; ms < scaled(patienceMs) && !ended.signal.aborted; ms += patienceStepMs)
      await this.#options.clock.sleep(patienceStepMs, ended.signal).catch(() => undefined)
  }

  #evaluate(): void {
    const { records, needsCheck } = this.#state.evaluate()
    for (const record of records) void this.#store(record)
    this.#publish()
    if (needsCheck) void this.#check()
  }

  async #store({ url, ...record }: PendingRecord): Promise<void> {
    if (this.#storing.has(url)) return
    this.#storing.add(url)
    try {
      await this.#views.store(url, record)
    } catch (error) {
      this.#options.logger.warn(warning('Cannot store a fencing record in etcd; retrying', retried), {
        endpoint: url,
        key: record.key,
        error: messageOf(error),
      })
    } finally {
      this.#storing.delete(url)
    }
  }

  /** Takes over the state's decision, and reports it if it has changed. */
  #publish(): void {
    const { logger } = this.#options
    const { clusterId, replacement } = this.#state
    const reason = replacement && describe(replacement)
    if (clusterId === undefined || (clusterId === this.#clusterId && reason === this.#reason)) return
    if (reason !== undefined) logger.error('Rejecting all requests', { reason })
    else if (clusterId === this.#clusterId) logger.info('Serving again, because the fence was lifted')
    else if (this.#clusterId !== undefined)
      logger.info('Switching to another etcd cluster', { from: hex(this.#clusterId), to: hex(clusterId) })
    this.#clusterId = clusterId
    this.#reason = reason
    for (const listener of this.#listeners) listener()
  }
}

function describe(replacement: Replacement): string {
  const { clusterId, successorId, endpoint, hasYielded } = replacement
  if (hasYielded)
    return (
      `this node is fenced, because its etcd member has restored data, while the etcd cluster at ${endpoint} has kept its quorum. ` +
      'To replace that cluster with the restored data, run "quorate etcd unfence" on the host of this member. ' +
      `Otherwise, run there: ${rejoinCommand(replacement)}`
    )
  return (
    `this node is fenced, because a restore or recovery replaced its etcd cluster ${hex(clusterId)} with ${hex(successorId)}. ` +
    'The old data is kept. If that was a mistake, see "quorate etcd unfence --help". ' +
    `Otherwise, on the host of each old etcd member, run: ${rejoinCommand(replacement)}`
  )
}

function hex(id: string): string {
  return BigInt(id).toString(16)
}
