/** Keeps a connection to each of several etcd members, and the last view that each has reported. */
import type { Clock } from '../../../base/clock.js'
import { Channel, type ChannelTls } from '../../../base/node/grpc/channel.js'
import { scaled } from '../../../base/timeout-scale.js'
import type { KnownViews } from './fence-state.js'
import { type MemberView, readMemberView, writeRecord } from './member-view.js'
import type { KeyedRecord } from './records.js'

export interface MemberViewsOptions {
  readonly tls?: ChannelTls
  /** The prefix of the API server's keys, such as /registry. */
  readonly prefix: string
  readonly clock: Clock
}

interface Member {
  readonly channel: Channel
  view?: MemberView | undefined
  /** Undefined if the last read failed. */
  respondedAtMs?: number | undefined
  reading?: Promise<void> | undefined
}

const timeoutMs = 3_000

export class MemberViews implements KnownViews {
  readonly #options: MemberViewsOptions
  readonly #onView: () => void
  readonly #members = new Map<string, Member>()

  constructor(options: MemberViewsOptions, onView: () => void) {
    this.#options = options
    this.#onView = onView
  }

  at(url: string): MemberView | undefined {
    return this.#members.get(url)?.view
  }

  all(): MemberView[] {
    return [...this.#members.values()].flatMap(({ view }) => view ?? [])
  }

  responded(url: string, withinMs: number = Number.POSITIVE_INFINITY): boolean {
    const atMs = this.#members.get(url)?.respondedAtMs
    return atMs !== undefined && this.#options.clock.monotonic() - atMs <= withinMs
  }

  /** Reads a member's view, or joins the read in flight. It never rejects. */
  read(url: string): Promise<void> {
    const member = this.#members.get(url) ?? this.#add(url)
    member.reading ??= this.#read(member).finally(() => (member.reading = undefined))
    return member.reading
  }

  /** Throws RpcError if the member's cluster cannot accept the write. */
  async store(url: string, record: KeyedRecord): Promise<void> {
    const member = this.#members.get(url)
    if (member) await writeRecord(member.channel, record, scaled(timeoutMs))
  }

  /** Drops all connections and the reads in flight, but keeps the views. */
  reconnect(): void {
    for (const [url, { channel, view }] of this.#members) {
      channel.close()
      this.#add(url).view = view
    }
  }

  /** Disconnects from all other members, and forgets their views. */
  retain(urls: readonly string[]): void {
    for (const [url, { channel }] of this.#members) {
      if (urls.includes(url)) continue
      channel.close()
      this.#members.delete(url)
    }
  }

  #add(url: string): Member {
    const { tls, clock } = this.#options
    const member = { channel: new Channel({ url, clock, connectTimeoutMs: scaled(timeoutMs), ...(tls ? { tls } : {}) }) }
    this.#members.set(url, member)
    return member
  }

  async #read(member: Member): Promise<void> {
    const { clock, prefix } = this.#options
    const view = await readMemberView(member.channel, scaled(timeoutMs), prefix).catch(() => undefined)
    if (this.#members.get(member.channel.url) !== member) return
    member.respondedAtMs = view && clock.monotonic()
    // After a partition heals, a new connection gets through sooner than the retransmissions of an old one.
    if (!view) return member.channel.reset()
    member.view = view
    this.#onView()
  }
}
