/**
 * Ties an API server to one etcd cluster, and fences it when a restore or recovery has replaced that cluster. It queries the cluster's
 * current and former members before the first use, periodically, and after the process was suspended. It cannot detect a successor that it
 * cannot reach. It only writes to its own endpoints, so a restored copy cannot fence the original from another address.
 */
import type { Cancel } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { scaled } from '../../../base/timeout-scale.js'
import { chooseCluster } from './choose-cluster.js'
import type { MemberView } from './member-view.js'
import { MemberViews, type MemberViewsOptions } from './member-views.js'
import { isEndpoint, rejoinCommand, type Replacement } from './records.js'
import { clusterIn, recoveryOf, replacementOf, selfOf, storedReplacement } from './succession.js'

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
/** An older view cannot prove a replacement, because its host may have joined another cluster since. */
const witnessMs = 1_000

export class Fence {
  readonly #options: FenceOptions
  readonly #views: MemberViews
  readonly #listeners: (() => void)[] = []
  /** The replaced clusters among the endpoints, by ID. */
  #replaced = new Map<string, Replacement>()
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
      const silent = this.#reason === undefined ? this.#silentMembers() : []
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
    this.#checkedAtMs = this.#options.clock.monotonic()
    const queried = new Set<string>()
    // The responses can name more members.
    while (this.#cancelTick) {
      const targets = this.#targets()
      const urls = targets.filter((url) => !queried.has(url))
      this.#views.retain(targets)
      if (urls.length === 0) return this.#choose()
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

  #endpointViews(): MemberView[] {
    return this.#options.endpoints.flatMap((url) => this.#views.at(url) ?? [])
  }

  /** Returns the endpoints, and the other current and former members of their clusters. */
  #targets(): string[] {
    const { endpoints } = this.#options
    const views = this.#endpointViews()
    const aliases = views.flatMap((view) => selfOf(view)?.clientUrls ?? [])
    const others = views.flatMap((view) => [...clientUrlsOf(view), ...(recoveryOf([view])?.formerEndpoints ?? [])])
    // A server without TLS cannot prove that it holds the cluster's credentials.
    const scheme = endpoints.some((url) => url.startsWith('https:')) ? 'https:' : 'http:'
    return [...new Set([...endpoints, ...others.filter((url) => isEndpoint(url) && url.startsWith(scheme) && !aliases.includes(url))])]
  }

  #silentMembers(): string[] {
    const members = clusterIn(this.#endpointViews(), this.#clusterId).flatMap(clientUrlsOf)
    return this.#targets().filter((url) => members.includes(url) && !this.#views.responded(url))
  }

  /** Fences as soon as one response proves a replacement, without waiting for the other members. */
  #evaluate(): void {
    const views = this.#views.all()
    const witnesses = views.filter(({ url }) => this.#views.responded(url, witnessMs))
    const known = this.#replaced
    this.#replaced = new Map()
    for (const { clusterId, url } of this.#endpointViews()) {
      const stored = storedReplacement(clusterIn(views, clusterId))
      const [found, previous] = [replacementOf(clusterId, views, witnesses), known.get(clusterId)]
      // The advice changes only when a later recovery appears, and not with the member that responded last.
      const isLater = found && ![stored, previous].some((each) => each?.successorId === found.successorId)
      const replacement = isLater ? found : (previous ?? found)
      if (!replacement) continue
      this.#replaced.set(clusterId, replacement)
      if (!stored && this.#views.responded(url)) void this.#store(url, replacement)
    }
    this.#use(this.#clusterId)
    // The successor may be among the endpoints.
    if (this.#replaced.size > known.size || clusterIn(this.#endpointViews(), this.#clusterId).length === 0) void this.#check()
  }

  async #store(url: string, replacement: Replacement): Promise<void> {
    if (this.#storing.has(url)) return
    this.#storing.add(url)
    try {
      await this.#views.store(url, replacement)
    } catch (error) {
      this.#options.logger.warn('Cannot store the fence in the replaced etcd cluster; retrying', { endpoint: url, error: messageOf(error) })
    } finally {
      this.#storing.delete(url)
    }
  }

  #choose(): void {
    const endpoints = this.#endpointViews().map((view) => ({
      view,
      responds: this.#views.responded(view.url),
      replacement: this.#replaced.get(view.clusterId) ?? replacementOf(view.clusterId, this.#views.all()),
    }))
    const [replacedId] = this.#replaced.keys()
    this.#use(chooseCluster(endpoints, this.#clusterId) ?? replacedId ?? this.#clusterId)
  }

  #use(clusterId: string | undefined): void {
    if (clusterId === undefined) return
    const { logger } = this.#options
    const replacement = this.#replaced.get(clusterId)
    // A fence only ends with a move to another cluster.
    const reason = replacement ? describe(replacement) : clusterId === this.#clusterId ? this.#reason : undefined
    if (clusterId === this.#clusterId && reason === this.#reason) return
    if (reason !== undefined) logger.error('Rejecting all requests', { reason })
    else if (this.#clusterId !== undefined)
      logger.info('Switching to another etcd cluster', { from: hex(this.#clusterId), to: hex(clusterId) })
    this.#clusterId = clusterId
    this.#reason = reason
    for (const listener of this.#listeners) listener()
  }
}

function clientUrlsOf({ members }: MemberView): string[] {
  return members.flatMap(({ clientUrls }) => clientUrls)
}

function describe(replacement: Replacement): string {
  const { clusterId, successorId } = replacement
  return (
    `this node is fenced, because a restore or recovery replaced its etcd cluster ${hex(clusterId)} with ${hex(successorId)}. ` +
    `The old data is kept. On the host of each old etcd member, run: ${rejoinCommand(replacement)}`
  )
}

function hex(id: string): string {
  return BigInt(id).toString(16)
}
