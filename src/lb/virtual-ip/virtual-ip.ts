/**
 * Maintains one virtual IP for all API servers. The control plane node that holds a Lease assigns the IP to its network interface. The IP
 * expires unless it is refreshed, so it is removed automatically if the holder crashes.
 *
 * Only the holder of the Lease has the IP, with one exception. If no API server is ready, as when etcd has lost quorum, no other node can
 * acquire the Lease. The last holder then keeps the IP, so that clients receive an error from the API server instead of a timeout.
 */
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { electLeader, type LeaderElection } from '../../client/leader-election/leader-election.js'
import type { LinkAddress } from './address.js'

export interface VirtualIpOptions extends ComponentDeps {
  readonly client: Client
  readonly address: LinkAddress
  /** Unique among the control planes. */
  readonly identity: string
  readonly leaseDurationMs: number
  readonly renewDeadlineMs: number
  readonly retryPeriodMs: number
  /** Returns whether any API server of the cluster is ready. */
  isAnyReady(): Promise<boolean>
  /** Returns true while no other node could take over. The holder then renews less often, and keeps the address if a renewal is late. */
  isAlone?(): boolean
}

export interface VirtualIp {
  readonly isHeld: boolean
  /** Removes the address and releases the Lease. With `crash`, both are left to expire. */
  stop(how?: { crash?: boolean }): Promise<void>
}

export const virtualIpLease = { namespace: 'kube-system', name: 'quorate-virtual-ip' }

/** How often the address is renewed. */
const refreshMs = 1_000
/**
 * The address is announced at each of the first renewals, and then at every fifth. Otherwise, hosts that missed the announcement during a
 * partition would keep sending to the previous holder.
 */
const firstAnnouncements = 5
const announceEvery = 5
const aloneSlowdown = 5

export function holdVirtualIp(options: VirtualIpOptions): VirtualIp {
  return new Holder(options)
}

class Holder implements VirtualIp {
  readonly #options: VirtualIpOptions
  readonly #stopping = new AbortController()
  readonly #refreshing: Promise<void>
  #election: LeaderElection
  #wake = new AbortController()
  #heldFor = 0
  /** The factor of the current election's durations. */
  #slowdown = 1
  /** The number of renewals that the address's lifetime still makes unnecessary. */
  #skipsLeft = 0

  constructor(options: VirtualIpOptions) {
    this.#options = options
    this.#election = this.#elect()
    void this.#electAgain()
    this.#refreshing = this.#refresh()
  }

  get isHeld(): boolean {
    return this.#heldFor > 0
  }

  async stop({ crash = false }: { crash?: boolean } = {}): Promise<void> {
    this.#stopping.abort(new Error('stopped'))
    this.#wake.abort()
    if (crash) return void this.#election.stop({ release: false })
    await this.#refreshing
    await this.#drop()
    // Release the Lease only after the address has been removed.
    await this.#election.stop({ release: true })
  }

  #elect(): LeaderElection {
    const { client, clock, random, logger, identity, leaseDurationMs, renewDeadlineMs, retryPeriodMs } = this.#options
    return electLeader({
      client,
      clock,
      random,
      logger,
      identity,
      leaseDurationMs: leaseDurationMs * this.#slowdown,
      renewDeadlineMs: renewDeadlineMs * this.#slowdown,
      retryPeriodMs: retryPeriodMs * this.#slowdown,
      ...virtualIpLease,
      onLeading: () => {
        this.#skipsLeft = 0
        this.#wake.abort()
      },
    })
  }

  async #electAgain(): Promise<void> {
    for (;;) {
      const end = await this.#election.ended
      if (this.#stopping.signal.aborted) return
      if (end === 'lost') this.#wake.abort()
      this.#election = this.#elect()
    }
  }

  /** Replaces the election if its durations no longer fit. The next one continues with the same Lease. */
  async #adjustPace(): Promise<void> {
    const slowdown = this.#options.isAlone?.() ? aloneSlowdown : 1
    if (slowdown === this.#slowdown) return
    // A node that has yet to acquire the address must keep trying often.
    if (slowdown > 1 && this.#heldFor < firstAnnouncements) return
    this.#slowdown = slowdown
    await this.#election.stop({ release: false })
  }

  async #refresh(): Promise<void> {
    const { clock, logger } = this.#options
    const { signal } = this.#stopping
    // Remove an address that an earlier process left, because this one does not hold the Lease yet.
    await this.#drop()
    while (!signal.aborted) {
      this.#wake = new AbortController()
      try {
        if (await this.#mayHold()) await this.#hold()
        else if (this.isHeld) await this.#drop()
      } catch (error) {
        logger.error('Failed to update the virtual IP on this host', { error: messageOf(error) })
      }
      await this.#adjustPace()
      await clock.sleep(refreshMs, AbortSignal.any([signal, this.#wake.signal])).catch(() => undefined)
    }
  }

  async #mayHold(): Promise<boolean> {
    const { isLeader, leader } = this.#election
    if (isLeader || !this.isHeld) return isLeader
    const isOthers = leader !== '' && leader !== this.#options.identity
    if (isOthers) return false
    return this.#options.isAlone?.() === true || !(await this.#options.isAnyReady())
  }

  async #hold(): Promise<void> {
    const { address, leaseDurationMs, logger } = this.#options
    if (this.#stopping.signal.aborted) return
    if (this.#skipsLeft-- > 0) return
    const skips = this.#election.isLeader ? this.#slowdown - 1 : 0
    // Add a second, because the kernel counts whole seconds.
    await address.hold(Math.ceil((leaseDurationMs + skips * refreshMs) / 1000) + 1)
    this.#skipsLeft = skips
    if (this.#heldFor++ === 0) logger.info('Acquired the virtual IP')
    if (this.#heldFor <= firstAnnouncements || this.#heldFor % announceEvery === 0) await address.announce()
  }

  async #drop(): Promise<void> {
    const wasHeld = this.isHeld
    this.#heldFor = 0
    await this.#options.address.drop().catch((error: unknown) => {
      this.#options.logger.error('Failed to remove the virtual IP, which will expire automatically', { error: messageOf(error) })
    })
    if (wasHeld) this.#options.logger.info('Released the virtual IP')
  }
}
