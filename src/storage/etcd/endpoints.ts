/**
 * Sends calls to one member of an etcd cluster. If that member fails or hangs and there is another, its connection and all calls in flight
 * are dropped, and the next member takes over. Reads are retried for a bounded time. A write that may have been applied is never retried.
 * A member that is only slow completes its calls in flight, while new calls and all streams move to a faster one.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { withoutBrackets } from '../../base/host-port.js'
import { answersTcp } from '../../base/node/tcp-answer.js'
import type { Logger } from '../../base/logger.js'
import { Channel, type ChannelTls, RpcError, type Stream, type StreamHandlers } from '../../base/node/grpc/channel.js'
import { grpcCode } from '../../base/node/grpc/status.js'
import { scaled } from '../../base/timeout-scale.js'
import { warning } from '../../base/warning.js'
import { MemberOrder } from './member-order.js'
import { headerResponse, methods, rangeRequest } from './rpc.js'
import { type Probe, SlowMemberDetector } from './slow-member.js'

export interface EndpointsOptions {
  readonly endpoints: readonly string[]
  readonly tls?: ChannelTls
  readonly clock: Clock
  readonly logger: Logger
  /** Restricts the calls to the members of one cluster. Any other member counts as failed. */
  readonly fence?: ClusterFence | undefined
  /** Whether to leave a member that is much slower than its peers. That takes seconds, so it suits only long-lived clients. */
  readonly leavesSlowMember?: boolean
}

/** Each method returns why a member must not be used, or undefined. See fence/fence.ts. */
interface ClusterFence {
  objectionToRequest(url: string): string | undefined
  objectionToResponse(clusterId: string): Promise<string | undefined>
  objectionTo(clusterId: string): string | undefined
}

export interface CallOptions {
  /** Whether the call is idempotent. */
  readonly repeatable: boolean
  /** The timeout of one attempt. */
  readonly timeoutMs?: number
  /** The timeout of all attempts together. */
  readonly totalMs?: number
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined
  /** Receives a function that cancels the call, each time that an attempt starts. */
  readonly onStart?: ((cancel: Cancel) => void) | undefined
}

/** An attempt that takes longer means that the member hangs or cannot reach the others. */
const attemptMs = 2_500
/** Long enough for the members to elect a leader (1 to 2 s) after the old one was lost. */
const totalMs = 8_000
const pauseMs = 100
/** A call that takes longer triggers a TCP probe of the member's host. The probe allows for one retransmission, which takes a second. */
const probeAfterMs = 1_000
const probeTimeoutMs = 1_200
const logEveryMs = 10_000

/** The key that etcd's own health check reads. */
const healthRequest = rangeRequest.encode({ key: Buffer.from('health'), countOnly: true })

/** Makes a member without a leader fail the request immediately (etcd's WithRequireLeader). */
const requireLeader = { hasleader: 'true' }

/** Matches the errors of requests that were not proposed to Raft, and so will never be applied. */
const notProposed = /no leader|proposal dropped|too many requests|database space exceeded|request is too large|not capable/

export class Endpoints {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #fence: ClusterFence | undefined
  readonly #channels: readonly Channel[]
  readonly #loggedAtMs = new Map<Channel, number>()
  readonly #order: MemberOrder<Channel>
  readonly #slowMembers: SlowMemberDetector<Channel> | undefined
  readonly #streams = new Set<Stream>()
  readonly #probing = new Set<Channel>()
  #leaderCheck: Promise<void> | undefined
  /** False while the leader check is running. A running check moves to the next member automatically. */
  #isLeaderConfirmed = false
  #lastResponseAtMs = 0

  constructor({ endpoints, tls, clock, logger, fence, leavesSlowMember }: EndpointsOptions) {
    this.#fence = fence
    this.#clock = clock
    this.#logger = logger
    const channelTo = (url: string) => new Channel({ url, clock, ...(tls ? { tls } : {}) })
    this.#channels = endpoints.map(channelTo)
    this.#order = new MemberOrder(this.#channels, clock)
    if (leavesSlowMember && endpoints.length > 1)
      this.#slowMembers = new SlowMemberDetector({
        members: this.#channels,
        clock,
        current: () => this.#order.current,
        connect: ({ url }) => probeOf(channelTo(url), fence),
        onSlow: (faster) => this.#switchTo(faster),
      })
  }

  /** The monotonic time of the last response from any member. */
  get lastResponseAtMs(): number {
    return this.#lastResponseAtMs
  }

  recordResponse(): void {
    this.#lastResponseAtMs = this.#clock.monotonic()
  }

  /** Throws the member's RpcError if the request is at fault, and otherwise the error of the last attempt. */
  async call(path: string, request: Uint8Array, options: CallOptions): Promise<Buffer> {
    const startedAtMs = this.#clock.monotonic()
    const limitMs = scaled(options.totalMs ?? totalMs)
    let last: RpcError | undefined
    for (let attempt = 1; ; attempt++) {
      // A member that still follows a dead leader silently drops a write, which then cannot be retried safely.
      if (!options.repeatable) await this.#confirmLeader()
      const channel = this.#channel()
      const leftMs = limitMs - (this.#clock.monotonic() - startedAtMs)
      const fullMs = scaled(options.timeoutMs ?? attemptMs)
      const cancelProbe = this.#probeSoon(channel)
      try {
        const attempt = { metadata: requireLeader, signal: options.signal, onStart: options.onStart }
        throwObjection(this.#fence?.objectionToRequest(channel.url), { sent: false })
        const answer = await channel.unary(path, request, Math.min(fullMs, Math.max(leftMs, 1)), attempt)
        // The member can have changed its cluster since the last check, so each response is verified too.
        if (this.#fence) throwObjection(await this.#fence.objectionToResponse(clusterIdOf(answer)), { sent: true })
        this.recordResponse()
        this.#slowMembers?.recordCall(this.#lastResponseAtMs - startedAtMs, answer.length)
        return answer
      } catch (error) {
        if (!(error instanceof RpcError) || !isMemberFailure(error)) throw error
        this.#failOver(channel, error)
        const happened = error.sent && !notProposed.test(error.message)
        if (happened && !options.repeatable) throw error
        options.signal?.throwIfAborted()
        // If the deadline cut this attempt short, the previous error is more useful.
        if (this.#clock.monotonic() - startedAtMs >= limitMs) throw leftMs < fullMs && last ? last : error
        last = error
      } finally {
        cancelProbe?.()
      }
      // Pause after trying every member once.
      if (attempt % this.#channels.length === 0) await this.#clock.sleep(pauseMs, options.signal)
    }
  }

  /** Opens a stream to the current member. The stream ends when the member changes. Rejects with RpcError if the member is unreachable. */
  async stream(path: string, metadata: Readonly<Record<string, string>>, handlers: StreamHandlers): Promise<Stream> {
    const channel = this.#channel()
    let clusterId: string | undefined
    let own: Stream
    try {
      throwObjection(this.#fence?.objectionToRequest(channel.url), { sent: false })
      const stream = await channel.stream(path, metadata, {
        message: (bytes) => {
          // The channel ends a stream whose handler throws.
          throwObjection(this.#fence?.objectionTo((clusterId ??= clusterIdOf(bytes))), { sent: true })
          this.recordResponse()
          handlers.message(bytes)
        },
        end: (error) => {
          // A stream that this side closed also ends with an error. A failover would then drop the writes in flight.
          const wasOpen = this.#streams.delete(own)
          if (wasOpen && error && isMemberFailure(error)) this.#failOver(channel, error)
          handlers.end(error)
        },
      })
      own = {
        ...stream,
        close: () => {
          this.#streams.delete(own)
          stream.close()
        },
      }
    } catch (error) {
      this.#failOver(channel, error)
      throw error
    }
    this.#streams.add(own)
    // The member can have changed while the stream was connecting.
    if (channel !== this.#channel()) own.close()
    return own
  }

  close(): void {
    this.#slowMembers?.close()
    for (const channel of this.#channels) channel.close()
  }

  /** Resolves once the current member has served a linearizable read, which proves that it can reach a leader. */
  #confirmLeader(): Promise<void> {
    if (!this.#leaderCheck) {
      const proof = this.call(methods.range, healthRequest, { repeatable: true }).then(
        () => {
          this.#isLeaderConfirmed = true
        },
        (error: unknown) => {
          if (this.#leaderCheck === proof) this.#leaderCheck = undefined
          // The writes that waited for this check were never sent.
          throw error instanceof RpcError ? new RpcError(error.code, error.message, false) : error
        },
      )
      this.#leaderCheck = proof
    }
    return this.#leaderCheck
  }

  /** A lone member is never probed, because no other could take over. */
  #probeSoon(channel: Channel): Cancel | undefined {
    return this.#channels.length > 1 ? this.#clock.timer(probeAfterMs, () => void this.#failOverIfUnreachable(channel)) : undefined
  }

  /** Fails over if the member's host is unreachable, so that calls in flight do not have to time out. */
  async #failOverIfUnreachable(channel: Channel): Promise<void> {
    if (this.#probing.has(channel)) return
    this.#probing.add(channel)
    const { hostname, port, protocol } = new URL(channel.url)
    const address = { host: withoutBrackets(hostname), port: Number(port) || (protocol === 'https:' ? 443 : 80) }
    const isReachable = await answersTcp(address, probeTimeoutMs, this.#clock)
    this.#probing.delete(channel)
    if (!isReachable) this.#failOver(channel, new RpcError(grpcCode.unavailable, 'the member host is unreachable', true))
  }

  #channel(): Channel {
    return this.#order.current
  }

  /** The comparison has just proved that the faster member reaches a leader, so writes need no new check. */
  #switchTo(faster: Channel): void {
    this.#logger.warn(
      warning('The etcd member is much slower than its peers', {
        changesNoResult: 'requests go to another member of the same etcd cluster',
      }),
      { endpoint: this.#channel().url, next: faster.url },
    )
    this.#order.leaveSlowFor(faster)
    for (const stream of this.#streams) stream.close()
  }

  #failOver(channel: Channel, error: unknown): void {
    if (this.#channel() === channel) {
      this.#order.failOver()
      if (this.#isLeaderConfirmed) this.#leaderCheck = undefined
      this.#isLeaderConfirmed = false
      const nowMs = this.#clock.monotonic()
      // Limit the log rate. During an outage, each member is tried many times a second.
      const shouldLog = nowMs - (this.#loggedAtMs.get(channel) ?? Number.NEGATIVE_INFINITY) >= logEveryMs
      if (shouldLog) this.#loggedAtMs.set(channel, nowMs)
      if (shouldLog)
        this.#logger.warn(
          warning('The etcd member failed to respond', {
            changesNoResult: 'the next member is tried, and a request that none serves fails',
          }),
          {
            endpoint: channel.url,
            error: messageOf(error),
            next: this.#channel().url,
          },
        )
    }
    // The connection to the only member stays open, and its pings detect a dead peer. Dropping it would fail the other calls to a slow
    // member, and each of those failures would drop the next connection.
    if (this.#channels.length > 1) channel.reset()
  }
}

/** A member to which the fence objects counts as failed. */
function probeOf(channel: Channel, fence: ClusterFence | undefined): Probe {
  return {
    async read(timeoutMs) {
      if (fence?.objectionToRequest(channel.url) !== undefined) return undefined
      const response = channel.unary(methods.range, healthRequest, timeoutMs, { metadata: requireLeader })
      const header = await response.then((bytes) => headerResponse.decode(bytes).header).catch(() => undefined)
      return header && fence?.objectionTo(header.clusterId) === undefined ? header : undefined
    },
    close: () => channel.close(),
  }
}

function throwObjection(objection: string | undefined, { sent }: { sent: boolean }): void {
  if (objection !== undefined) throw new RpcError(grpcCode.unavailable, objection, sent)
}

/** Every response of etcd starts with the same header. */
function clusterIdOf(response: Buffer): string {
  return headerResponse.decode(response).header?.clusterId ?? '0'
}

/** Returns whether the member caused the error, so that the request may succeed on another member. */
function isMemberFailure({ code: status, message }: RpcError): boolean {
  if (status === grpcCode.unavailable || status === grpcCode.deadlineExceeded || status === grpcCode.internal) return true
  if (status === grpcCode.unknown) return /server (is )?stopp|shutting down|raft: stopped|proposal dropped/.test(message)
  return status === grpcCode.cancelled && /server|closed|connection/.test(message)
}
