/** The role of the node that holds the virtual IP. A renewal of the Lease shows that its API server is ready and accepts new clients. */
import { type ElectionNode, steadiness } from './node.js'
import { type HolderView, mayAnnounce, reasonToYield, type Rival } from './rules.js'
import { type Times, timesOf } from './times.js'
import { warning } from '../../base/warning.js'

/** The only control plane node has no successor, so it saves CPU time, and its address outlasts a longer stall. */
const aloneSlowdown = 5

export interface Yielded {
  readonly reason: string
  /** Whether another host is known to have the address. */
  readonly hasSuccessor: boolean
}

export class Holder {
  readonly #node: ElectionNode
  readonly #displaced: string | undefined
  readonly #steadyMs: (value: string) => number
  readonly #steadyRejectionMs: (value: boolean) => number
  readonly #sinceMs: number
  #renewedAtMs = 0
  #lifetimeMs = 0
  #hasReported = false
  #lateAtMs = Number.NEGATIVE_INFINITY
  #heard: { readonly firstAtMs: number; readonly lastAtMs: number } | undefined

  /** `displaced` is the MAC address of the previous holder, if that host still has the address. */
  constructor(node: ElectionNode, displaced: string | undefined) {
    this.#node = node
    this.#displaced = displaced
    this.#steadyMs = steadiness(node)
    this.#steadyRejectionMs = steadiness(node)
    this.#sinceMs = node.clock.monotonic()
  }

  /** Holds the address. The caller removes it afterward. An `inherited` address was left on this host by an earlier process. */
  async untilYielded({ inherited }: { inherited: boolean }): Promise<Yielded> {
    const { address, clock, logger, signal } = this.#node
    await this.#renew(this.#node.times.lifetimeMs)
    if (!inherited) await address.announce()
    await address.listen()
    logger.info('Acquired the virtual IP')
    for (;;) {
      const times = this.#times()
      const nextAtMs = clock.monotonic() + clock.roughly(times.retryPeriodMs)
      const view = await this.#observe(times)
      const reason = reasonToYield(view, this.#node.times)
      if (reason) return { reason, hasSuccessor: view.rival !== undefined }
      const lifetimeMs = this.#lifetimeFor(times)
      const isDue = clock.monotonic() - this.#renewedAtMs >= times.refreshMs || lifetimeMs !== this.#lifetimeMs
      if (isDue) await this.#renew(lifetimeMs)
      // Clients follow the latest announcement, so a contested holder repeats it without delay.
      if ((isDue || this.#isNew() || view.rival) && mayAnnounce(view)) await address.announce()
      await clock.sleep(Math.max(0, nextAtMs - clock.monotonic()), signal)
    }
  }

  #isNew(): boolean {
    return this.#node.clock.monotonic() - this.#sinceMs < this.#node.times.lifetimeMs
  }

  #times(): Times {
    const { times } = this.#node
    return this.#node.isAlone() && !this.#isNew() && !this.#heard ? timesOf(times, aloneSlowdown) : times
  }

  /** A late renewal shows that the host is short of CPU time. The address must then outlast the next, longer delay. */
  #lifetimeFor({ lifetimeMs }: Times): number {
    const { clock, times } = this.#node
    if (clock.monotonic() - this.#renewedAtMs > this.#lifetimeMs / 2) this.#lateAtMs = clock.monotonic()
    const longMs = times.lifetimeMs * aloneSlowdown
    return clock.monotonic() - this.#lateAtMs < 2 * longMs ? longMs : lifetimeMs
  }

  async #renew(lifetimeMs: number): Promise<void> {
    const { address, clock, signal } = this.#node
    signal.throwIfAborted()
    await address.hold(Math.ceil(lifetimeMs / 1000))
    this.#renewedAtMs = clock.monotonic()
    this.#lifetimeMs = lifetimeMs
  }

  async #observe(times: Times): Promise<HolderView> {
    const { clock, lease, newClient } = this.#node
    newClient.own.refresh(times)
    const rejectsClients = newClient.own.verdict(times) === 'rejected'
    // Without renewals, the standbys compare this API server with their own. Only they can tell, because this node's clock may be wrong.
    await (rejectsClients ? lease.read(times) : lease.claim(times))
    const hasLease = lease.isOwn(times)
    const own = hasLease ? 'ready' : await this.#node.own.health(times)
    const peers = own === 'ready' ? 'silent' : await this.#node.peers.health(times)
    this.#reportRejection(rejectsClients && own === 'ready')
    const hasExpired = clock.monotonic() - this.#renewedAtMs >= this.#lifetimeMs
    return {
      own,
      rejectsClients,
      peers,
      hasLease,
      hasExpired,
      steadyMs: this.#steadyMs(own),
      rival: await this.#rival(),
      otherLeaseMs: lease.otherForMs(times),
    }
  }

  /** A server that is down or has just started fails the check too, so only a lasting rejection by a ready one is logged. */
  #reportRejection(isRejecting: boolean): void {
    const { logger, times } = this.#node
    const isLasting = this.#steadyRejectionMs(isRejecting) >= times.leaseDurationMs && isRejecting
    if (isLasting && !this.#hasReported)
      logger.error("This node's API server rejects a new client. Check the host's clock and certificates")
    this.#hasReported = isLasting
  }

  async #rival(): Promise<Rival | undefined> {
    const { address, clock, logger, times } = this.#node
    const mac = await address.heard()
    const nowMs = clock.monotonic()
    if (this.#heard && nowMs - this.#heard.lastAtMs > 2 * times.refreshMs) this.#heard = undefined
    if (mac === undefined) return undefined
    if (!this.#heard)
      logger.warn(
        warning('Another host announces the virtual IP', { changesNoResult: 'the rules of the election make one of the two nodes yield' }),
        { mac },
      )
    this.#heard = { firstAtMs: this.#heard?.firstAtMs ?? nowMs, lastAtMs: nowMs }
    return { forMs: nowMs - this.#heard.firstAtMs, winsTie: mac > address.mac, wasDisplaced: mac === this.#displaced }
  }
}
