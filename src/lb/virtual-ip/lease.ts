/**
 * Records the holder in a Lease for as long as the API accepts writes. Renewals are a second sign of life and break ties, and nodes of
 * earlier releases follow nothing else. A failed request never costs a node the address.
 */
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import { untilAborted } from '../../base/until-aborted.js'
import type { Client, ResourceClient } from '../../client/client.js'
import { heldSpec, holderOf, type Observed, observe, releasedSpec } from '../../client/leader-election/lease-record.js'
import { resources } from '../../client/resources.js'
import { Background } from './background.js'
import type { Times } from './times.js'

export const virtualIpLease = { namespace: 'kube-system', name: 'quorate-virtual-ip' }

export interface HolderLeaseOptions extends ComponentDeps {
  readonly client: Client
  /** Unique among the control plane nodes. */
  readonly identity: string
}

export class HolderLease {
  readonly #options: HolderLeaseOptions
  readonly #leases: ResourceClient<Lease>
  readonly #background: Background
  #observed: Observed | undefined
  #renewedAtMs = Number.NEGATIVE_INFINITY
  #otherSinceMs = 0
  #isFailing = false

  constructor(options: HolderLeaseOptions) {
    this.#options = options
    this.#leases = options.client.resource<Lease>(resources.leases)
    this.#background = new Background(options.clock)
  }

  /** When this node last saw a renewal by another node. */
  get otherAtMs(): number {
    const isOthers = !['', this.#options.identity].includes(holderOf(this.#observed?.lease))
    return this.#observed && isOthers ? this.#observed.atMs : Number.NEGATIVE_INFINITY
  }

  /** When this node saw that the last holder had released the Lease. */
  get releasedAtMs(): number {
    return this.#observed && holderOf(this.#observed.lease) === '' ? this.#observed.atMs : Number.NEGATIVE_INFINITY
  }

  isOwn({ freshMs }: Times): boolean {
    return !this.#isFailing && this.#namesThisNode() && this.#options.clock.monotonic() - this.#renewedAtMs < freshMs
  }

  /** Returns how long another node has been renewing the Lease without a gap, if one is. */
  otherForMs({ freshMs }: Times): number | undefined {
    return this.#options.clock.monotonic() - this.otherAtMs < freshMs ? this.otherAtMs - this.#otherSinceMs : undefined
  }

  read(times: Times): Promise<void> {
    return this.#attempt(times, (signal) => this.#read(times, { signal, resourceVersion: '0' }))
  }

  /** Acquires or renews the Lease, unless another node is renewing it. */
  claim(times: Times): Promise<void> {
    return this.#attempt(times, async (signal) => {
      if (!this.isOwn(times)) await this.#read(times, { signal, resourceVersion: '0' })
      if (this.otherForMs(times) !== undefined) return
      try {
        await this.#write(times, signal)
      } catch (error) {
        if (!hasReason(error, 'Conflict') && !hasReason(error, 'AlreadyExists')) throw error
        await this.#read(times, { signal })
      }
    })
  }

  /** Lets another node take over without waiting. */
  async release(times: Times): Promise<void> {
    await this.#background.wait(times.responseMs)
    const lease = this.#observed?.lease
    if (!lease || !this.#namesThisNode()) return
    const spec = releasedSpec(lease.spec, this.#options.clock.now())
    await this.#attempt(times, async (signal) => void (await this.#leases.update({ ...lease, spec }, { signal })))
  }

  #namesThisNode(): boolean {
    return holderOf(this.#observed?.lease) === this.#options.identity
  }

  async #read(times: Times, how: { signal: AbortSignal; resourceVersion?: string }): Promise<void> {
    const lease = await ignoreNotFound(this.#leases.get(virtualIpLease.namespace, virtualIpLease.name, how))
    how.signal.throwIfAborted()
    const nowMs = this.#options.clock.monotonic()
    if (this.otherForMs(times) === undefined) this.#otherSinceMs = nowMs
    this.#observed = lease && observe(this.#observed, lease, nowMs)
  }

  async #write({ leaseDurationMs }: Times, signal: AbortSignal): Promise<void> {
    const { clock, identity } = this.#options
    const before = this.#observed?.lease
    const spec = heldSpec({ identity, leaseDurationMs }, before?.spec, clock.now())
    const lease = before
      ? await this.#leases.update({ ...before, spec }, { signal })
      : await this.#leases.create({ metadata: virtualIpLease, spec }, { signal })
    signal.throwIfAborted()
    this.#renewedAtMs = clock.monotonic()
    this.#observed = { lease, atMs: this.#renewedAtMs }
  }

  #attempt({ renewDeadlineMs, responseMs }: Times, request: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { clock, logger } = this.#options
    return this.#background.run(async () => {
      const limit = new AbortController()
      const cancel = clock.timer(renewDeadlineMs, () => limit.abort(new Error('the request timed out')))
      try {
        // An in-process transport ignores the signal.
        await untilAborted(request(limit.signal), limit.signal)
        this.#isFailing = false
      } catch (error) {
        if (!this.#isFailing) logger.info('Continuing without the Lease', { reason: messageOf(error) })
        this.#isFailing = true
      } finally {
        cancel()
      }
    }, responseMs)
  }
}
