/**
 * The members of one etcd cluster. Calls go to one of them until it dies or hangs; then its connection is dropped with all that is
 * under way on it, and the next member takes over. Reads are tried again elsewhere within a bounded time, writes never once sent.
 */
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { answersTcp } from '../../base/node/tcp-answer.js'
import type { Logger } from '../../base/logger.js'
import { Channel, type ChannelTls, RpcError, type Stream, type StreamHandlers } from '../../base/node/grpc/channel.js'
import { grpcCode } from '../../base/node/grpc/status.js'
import { methods, rangeRequest } from './rpc.js'

export interface EndpointsOptions {
  readonly endpoints: readonly string[]
  readonly tls?: ChannelTls
  readonly clock: Clock
  readonly logger: Logger
}

export interface CallOptions {
  /** True when doing it twice is as good as once. */
  readonly repeatable: boolean
  /** For one attempt. */
  readonly timeoutMs?: number
  /** For all attempts together. */
  readonly totalMs?: number
  /** Gives the call up. */
  readonly signal?: AbortSignal
}

/** An attempt that takes longer means that the member hangs or cannot reach the others. */
const attemptMs = 2_500
/** Long enough for the members to elect a leader (1 to 2 s) after the old one was lost. */
const totalMs = 8_000
const pauseMs = 100
/** A call that takes longer makes one ask whether the member's machine is there; one lost packet is sent again after a second. */
const doubtMs = 1_000
const silenceMs = 1_200
const logEveryMs = 10_000

/** The key that etcd's own health check reads. */
const proofRequest = rangeRequest.encode({ key: Buffer.from('health'), countOnly: true })

/** A member that knows of no leader says so at once, instead of letting the request wait for one (etcd's WithRequireLeader). */
const requireLeader = { hasleader: 'true' }

/** Texts of answers that say: not proposed, so it did not happen and will not. */
const notProposed = /no leader|proposal dropped|too many requests|database space exceeded|request is too large|not capable/

export class Endpoints {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #channels: readonly Channel[]
  readonly #loggedAtMs = new Map<Channel, number>()
  #current = 0
  readonly #doubted = new Set<Channel>()
  #proof: Promise<void> | undefined
  /** False while the proof is still being sought: then it goes on with the next member by itself. */
  #isProven = false
  #heardAtMs = 0

  constructor({ endpoints, tls, clock, logger }: EndpointsOptions) {
    this.#clock = clock
    this.#logger = logger
    this.#channels = endpoints.map((url) => new Channel({ url, clock, ...(tls ? { tls } : {}) }))
  }

  /** When a member last answered anything (monotonic). */
  get heardAtMs(): number {
    return this.#heardAtMs
  }

  heard(): void {
    this.#heardAtMs = this.#clock.monotonic()
  }

  /** Throws RpcError: the member's own when it is about the request, else the last attempt's. */
  async call(path: string, request: Uint8Array, options: CallOptions): Promise<Buffer> {
    const startedAtMs = this.#clock.monotonic()
    const limitMs = options.totalMs ?? totalMs
    let last: RpcError | undefined
    for (let attempt = 1; ; attempt++) {
      // A write sent to a member that still follows a dead leader is lost without a word, and nobody may send it again.
      if (!options.repeatable) await this.#proven()
      const channel = this.#channel()
      const leftMs = limitMs - (this.#clock.monotonic() - startedAtMs)
      const fullMs = options.timeoutMs ?? attemptMs
      const cancelDoubt = this.#clock.timer(doubtMs, () => void this.#leaveIfGone(channel))
      try {
        const attempt = { metadata: requireLeader, signal: options.signal }
        const answer = await channel.unary(path, request, Math.min(fullMs, Math.max(leftMs, 1)), attempt)
        this.heard()
        return answer
      } catch (error) {
        if (!(error instanceof RpcError) || !isMemberTrouble(error)) throw error
        this.#leave(channel, error)
        const happened = error.sent && !notProposed.test(error.message)
        if (happened && !options.repeatable) throw error
        options.signal?.throwIfAborted()
        // That an attempt had no time left says nothing; why the one before it failed does.
        if (this.#clock.monotonic() - startedAtMs >= limitMs) throw leftMs < fullMs && last ? last : error
        last = error
      } finally {
        cancelDoubt()
      }
      // Each member once, then a pause: none of them may be able to answer just now.
      if (attempt % this.#channels.length === 0) await this.#clock.sleep(pauseMs, options.signal)
    }
  }

  /** A stream to the present member. It ends when that member is left. Rejects with RpcError when it cannot be reached. */
  async stream(path: string, metadata: Readonly<Record<string, string>>, handlers: StreamHandlers): Promise<Stream> {
    const channel = this.#channel()
    try {
      return await channel.stream(path, metadata, {
        message: (bytes) => {
          this.heard()
          handlers.message(bytes)
        },
        end: (error) => {
          if (error && isMemberTrouble(error)) this.#leave(channel, error)
          handlers.end(error)
        },
      })
    } catch (error) {
      this.#leave(channel, error)
      throw error
    }
  }

  close(): void {
    for (const channel of this.#channels) channel.close()
  }

  /** Resolves when the present member has answered a linearizable read since it was chosen: it has a leader that can be reached. */
  #proven(): Promise<void> {
    if (!this.#proof) {
      const proof = this.call(methods.range, proofRequest, { repeatable: true }).then(
        () => {
          this.#isProven = true
        },
        (error: unknown) => {
          if (this.#proof === proof) this.#proof = undefined
          // Whatever waited for it was never sent.
          throw error instanceof RpcError ? new RpcError(error.code, error.message, false) : error
        },
      )
      this.#proof = proof
    }
    return this.#proof
  }

  /** What is under way with a machine that is gone need not wait for its time to run out. */
  async #leaveIfGone(channel: Channel): Promise<void> {
    if (this.#doubted.has(channel)) return
    this.#doubted.add(channel)
    const { hostname, port, protocol } = new URL(channel.url)
    const address = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || (protocol === 'https:' ? 443 : 80) }
    const isThere = await answersTcp(address, silenceMs, this.#clock)
    this.#doubted.delete(channel)
    if (!isThere) this.#leave(channel, new RpcError(grpcCode.unavailable, 'the member host is unreachable', true))
  }

  #channel(): Channel {
    return this.#channels[this.#current] as Channel
  }

  #leave(channel: Channel, error: unknown): void {
    if (this.#channel() === channel) {
      this.#current = (this.#current + 1) % this.#channels.length
      if (this.#isProven) this.#proof = undefined
      this.#isProven = false
      const nowMs = this.#clock.monotonic()
      // While no member answers, each is tried many times a second.
      const isNews = nowMs - (this.#loggedAtMs.get(channel) ?? Number.NEGATIVE_INFINITY) >= logEveryMs
      if (isNews) this.#loggedAtMs.set(channel, nowMs)
      if (isNews)
        this.#logger.warn('The etcd member failed to respond', {
          endpoint: channel.url,
          error: messageOf(error),
          next: this.#channel().url,
        })
    }
    // The only member loses its streams for nothing when it just has no leader.
    if (this.#channels.length > 1 || !notProposed.test(messageOf(error))) channel.reset()
  }
}

/** Of the member, not of the request: another member may do better. */
function isMemberTrouble({ code: status, message }: RpcError): boolean {
  if (status === grpcCode.unavailable || status === grpcCode.deadlineExceeded || status === grpcCode.internal) return true
  if (status === grpcCode.unknown) return /server (is )?stopp|shutting down|raft: stopped|proposal dropped/.test(message)
  return status === grpcCode.cancelled && /server|closed|connection/.test(message)
}
