/**
 * Decides when to leave an etcd member that responds, but much later than its peers. A slow call only starts a comparison, because the
 * cause can be the leader, the request or this process. The comparison sends the same read to all members at the same times, so a cause
 * that they share delays them equally. It sends nothing while calls are fast.
 */
import type { Clock } from '../../base/clock.js'
import { scaled } from '../../base/timeout-scale.js'

/** A connection to one member that carries no other calls. */
export interface Probe {
  /** Performs a small linearizable read, which also waits for a member that lags. Returns undefined if the read fails. */
  read(timeoutMs: number): Promise<ProbeResponse | undefined>
  close(): void
}

export interface ProbeResponse {
  readonly clusterId: string
  readonly revision: number
}

export interface SlowMemberOptions<Member> {
  readonly members: readonly Member[]
  readonly clock: Clock
  /** Returns the member in use. */
  current(): Member
  connect(member: Member): Probe
  /** Called when the member in use is much slower than `faster`. */
  onSlow(faster: Member): void
}

/** One member's reads during one round of a comparison. */
interface Round {
  readonly meanMs: number
  readonly responses: readonly ProbeResponse[]
}

const slowCallMs = 100
/** A peer must win every round. A round lasts about three seconds and waits for its reads, so one stall cannot decide them all. */
const rounds = 3
const readsPerRound = 15
const readEveryMs = 200
/** A peer wins a round if it is this many times as fast, and saves at least this much time. */
const winningFactor = 4
const winningMs = 50
/** A peer that takes longer is no improvement, so a dead one does not prolong the round. */
const peerTimeoutMs = 1_000
const ownTimeoutMs = 2_500
/** This many bytes in large responses void a round. They load only the member in use, and would move with the API server. */
const largeResponseBytes = 128 * 2 ** 10
const heavyRoundBytes = 4 * 2 ** 20
const pauseAfterComparisonMs = 5_000
/** The pause grows with each switch, in case the slowness follows the API server for another reason. */
const pauseAfterSwitchMs = { first: 10_000, factor: 4, max: 600_000, resetAfter: 1_800_000 }

export class SlowMemberDetector<Member> {
  readonly #options: SlowMemberOptions<Member>
  readonly #closed = new AbortController()
  #nextComparisonAtMs = 0
  #lastSwitch = { atMs: Number.NEGATIVE_INFINITY, pauseMs: 0 }
  #largeBytes = 0

  constructor(options: SlowMemberOptions<Member>) {
    this.#options = options
  }

  /** Takes the duration and the response size of each successful call. */
  recordCall(durationMs: number, responseBytes: number): void {
    if (responseBytes >= largeResponseBytes) this.#largeBytes += responseBytes
    else if (durationMs >= slowCallMs && this.#options.clock.monotonic() >= this.#nextComparisonAtMs) void this.#compare()
  }

  close(): void {
    this.#closed.abort()
  }

  async #compare(): Promise<void> {
    const { members, clock, connect, onSlow } = this.#options
    this.#nextComparisonAtMs = Number.POSITIVE_INFINITY
    const probes = new Map(members.map((member) => [member, connect(member)]))
    // It rejects only after `close`.
    const faster = await this.#findFaster(probes).catch(() => undefined)
    for (const probe of probes.values()) probe.close()
    if (this.#closed.signal.aborted) return
    this.#nextComparisonAtMs = clock.monotonic() + (faster === undefined ? pauseAfterComparisonMs : this.#recordSwitch())
    if (faster !== undefined) onSlow(faster)
  }

  /** Returns the fastest peer that wins every round. */
  async #findFaster(probes: ReadonlyMap<Member, Probe>): Promise<Member | undefined> {
    const { members, current } = this.#options
    const measure = (member: Member, timeoutMs: number) => this.#measure(probes.get(member) as Probe, timeoutMs)
    const suspect = current()
    let peers = members.filter((member) => member !== suspect)
    for (let round = 0; round < rounds && peers.length > 0; round++) {
      this.#largeBytes = 0
      const [own, results] = await Promise.all([
        measure(suspect, scaled(ownTimeoutMs)),
        Promise.all(peers.map(async (member) => ({ member, ...(await measure(member, peerTimeoutMs)) }))),
      ])
      if (current() !== suspect || this.#largeBytes >= heavyRoundBytes) return undefined
      const winners = results.filter((peer) => isMuchFaster(peer, own) && hasSameData(peer, own))
      peers = winners.toSorted((a, b) => a.meanMs - b.meanMs).map(({ member }) => member)
    }
    return peers[0]
  }

  /** Sends each read without waiting for the previous one. Otherwise, a member that stalls would be read mostly while it runs. */
  async #measure(probe: Probe, timeoutMs: number): Promise<Round> {
    const { clock } = this.#options
    const responses: ProbeResponse[] = []
    let totalMs = 0
    const read = async (): Promise<void> => {
      const sentAtMs = clock.monotonic()
      const response = await probe.read(timeoutMs)
      totalMs += clock.monotonic() - sentAtMs
      if (response) responses.push(response)
    }
    const reads: Promise<void>[] = []
    while (reads.length < readsPerRound) {
      await clock.sleep(readEveryMs, this.#closed.signal)
      reads.push(read())
    }
    await Promise.all(reads)
    return { meanMs: totalMs / readsPerRound, responses }
  }

  /** Returns the pause before the next comparison. */
  #recordSwitch(): number {
    const { first, factor, max, resetAfter } = pauseAfterSwitchMs
    const atMs = this.#options.clock.monotonic()
    const pauseMs = atMs - this.#lastSwitch.atMs < resetAfter ? Math.min(this.#lastSwitch.pauseMs * factor, max) : first
    this.#lastSwitch = { atMs, pauseMs }
    return pauseMs
  }
}

function isMuchFaster(peer: Round, own: Round): boolean {
  return peer.responses.length === readsPerRound && own.meanMs >= Math.max(peer.meanMs * winningFactor, peer.meanMs + winningMs)
}

/**
 * A member that runs a cluster of its own is very fast, and can have kept its cluster ID. Members of one cluster report overlapping
 * ranges of revisions.
 */
function hasSameData(a: Round, b: Round): boolean {
  const reaches = (from: Round, to: Round): boolean =>
    from.responses.some((later) => to.responses.some((each) => each.clusterId === later.clusterId && each.revision <= later.revision))
  return reaches(a, b) && reaches(b, a)
}
