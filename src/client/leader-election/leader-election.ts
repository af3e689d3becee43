/**
 * Elects a leader with a Lease, by client-go's rules:
 * - A candidate acquires the Lease only if it is free, or if the candidate has seen it unchanged for its whole duration.
 * - A leader that misses the renew deadline stops before another can start. Clocks must run at about the same rate, but may be offset.
 *
 * The election ends when leadership is lost, and the component must then stop.
 */
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Lease, LeaseSpec } from '../../api/types/coordination-v1.js'
import type { ComponentDeps } from '../../base/component.js'
import { assert, messageOf } from '../../base/errors.js'
import { untilAborted } from '../../base/until-aborted.js'
import { retried, warning } from '../../base/warning.js'
import type { Client } from '../client.js'
import type { EventRecorder } from '../event-recorder.js'
import { resources } from '../resources.js'
import { freeAtMs, heldSpec, holderOf, isHeld, type Observed, observe, releasedSpec } from './lease-record.js'

export interface LeaderElectionOptions extends ComponentDeps {
  readonly client: Client
  /** The namespace and name of the Lease. */
  readonly namespace: string
  readonly name: string
  /** Unique among the candidates; upstream's form is HOSTNAME_UUID. */
  readonly identity: string
  /** These three default to 15 s, 10 s and 2 s, like the --leader-elect-* flags. */
  readonly leaseDurationMs?: number
  readonly renewDeadlineMs?: number
  readonly retryPeriodMs?: number
  readonly events?: EventRecorder
  /** Called when this candidate becomes the leader. The signal is aborted when leadership ends. */
  onLeading(signal: AbortSignal): void
  /** Called when a new leader is observed, including this candidate. */
  onNewLeader?(identity: string): void
}

export interface LeaderElection {
  readonly isLeader: boolean
  /** The identity of the last observed leader, or '' if there is none. */
  readonly leader: string
  /** Returns false if this candidate still leads long after its Lease expired, like upstream's /healthz check. */
  isHealthy(): boolean
  /** Resolves when the election has ended; never rejects. */
  readonly ended: Promise<'lost' | 'stopped'>
  /**
   * Ends the election. With `release`, another candidate can lead without waiting for the Lease to expire, so stop all work first. A Lease
   * can also be released after a failed renewal.
   */
  stop(how: { release: boolean }): Promise<void>
}

/** The maximum jitter, as a multiple of the polling period. It keeps candidates from colliding. */
const jitterFactor = 1.2
/**
 * Candidates poll twice per retry period. Expiry counts from when a change is observed, so slow polling delays failover. In client-go,
 * which polls half as often, the delay is up to 4.4 s.
 */
const pollsPerRetry = 2
/** The first delay after a failed request. It grows by 25% with each failure. */
const failureWaitMs = 100
const failureWaitGrowth = 1.25
/** Candidates that wait for a Lease to expire spread their attempts over about this time. */
const takeoverSpreadMs = 200
/** The command that restores a cluster releases the Leases of its former processes. A candidate may lack the permission to watch for that. */
const formerOwnPollMs = 100
/** A leader is unhealthy once its Lease has been expired for this long. */
const unhealthyAfterMs = 20_000

export function electLeader(options: LeaderElectionOptions): LeaderElection {
  return new Election(options)
}

class Election implements LeaderElection {
  readonly #options: LeaderElectionOptions
  readonly #leaseDurationMs: number
  readonly #renewDeadlineMs: number
  readonly #retryPeriodMs: number
  readonly #stopping = new AbortController()
  readonly #leading = new AbortController()
  readonly ended: Promise<'lost' | 'stopped'>
  #observed: Observed | undefined
  #reportedLeader = ''
  /** Aborts the current attempt. */
  #current: AbortController | undefined
  /** The number of consecutive failed attempts. */
  #failures = 0
  #leads = false
  #hasSeenChange = false

  constructor(options: LeaderElectionOptions) {
    this.#options = options
    this.#leaseDurationMs = options.leaseDurationMs ?? 15_000
    this.#renewDeadlineMs = options.renewDeadlineMs ?? 10_000
    this.#retryPeriodMs = options.retryPeriodMs ?? 2_000
    assert(this.#leaseDurationMs > this.#renewDeadlineMs, 'the lease duration must be longer than the renew deadline')
    assert(
      this.#renewDeadlineMs > this.#retryPeriodMs * jitterFactor,
      'the renew deadline must be longer than the retry period with its jitter',
    )
    this.ended = this.#run()
  }

  get isLeader(): boolean {
    return this.#leads
  }

  get leader(): string {
    return holderOf(this.#observed?.lease)
  }

  isHealthy(): boolean {
    if (!this.#leads || !this.#observed) return true
    return this.#options.clock.monotonic() <= this.#observed.atMs + this.#leaseDurationMs + unhealthyAfterMs
  }

  async stop({ release }: { release: boolean }): Promise<void> {
    this.#stopping.abort(new Error('the election was stopped'))
    this.#current?.abort(new Error('the election was stopped'))
    this.#leading.abort(new Error('leadership was released'))
    await this.ended
    const lease = this.#observed?.lease
    if (release && lease && holderOf(lease) === this.#options.identity) await this.#release(lease)
  }

  async #run(): Promise<'lost' | 'stopped'> {
    const { clock, random, logger } = this.#options
    const { signal } = this.#stopping
    while (!(await this.#tryAcquireOrRenew(this.#renewDeadlineMs))) {
      const jitter = 1 + jitterFactor * random.next()
      const failureMs = this.#failures === 0 ? Number.POSITIVE_INFINITY : failureWaitMs * failureWaitGrowth ** (this.#failures - 1) * jitter
      const waitMs = Math.min(clock.roughly((this.#retryPeriodMs / pollsPerRetry) * jitter), this.#untilFreeMs(jitter), failureMs)
      await clock.sleep(this.#isFormerOwn() ? Math.min(waitMs, formerOwnPollMs) : waitMs, signal).catch(() => undefined)
      if (signal.aborted) return 'stopped'
    }
    if (signal.aborted) return 'stopped'
    this.#lead()
    await this.#renew()
    this.#leads = false
    if (signal.aborted) return 'stopped'
    logger.error('Failed to renew lease, leaderelection lost', { lease: this.#leaseName, identity: this.#options.identity })
    this.#leading.abort(new Error('leadership was lost'))
    return 'lost'
  }

  /** Returns whether the Lease is probably that of an earlier process on this host. The guess only affects how often it is read. */
  #isFormerOwn(): boolean {
    const [hostname] = this.#options.identity.split('_')
    return this.#failures === 0 && !this.#hasSeenChange && this.leader.startsWith(`${hostname}_`)
  }

  /** Returns the time until the Lease expires. Retrying at that moment replaces a crashed leader one retry sooner than client-go does. */
  #untilFreeMs(jitter: number): number {
    const nowMs = this.#options.clock.monotonic()
    if (!this.#observed || !isHeld(this.#observed, nowMs)) return Number.POSITIVE_INFINITY
    return freeAtMs(this.#observed) - nowMs + (jitter - 1) * takeoverSpreadMs
  }

  #lead(): void {
    const { identity, logger, events, onLeading } = this.#options
    this.#leads = true
    logger.info('Successfully acquired lease', { lease: this.#leaseName, identity })
    const about = { ...this.#observed?.lease, apiVersion: 'coordination.k8s.io/v1', kind: 'Lease' } as Lease
    events?.event(about, 'Normal', 'LeaderElection', `${identity} became leader`)
    onLeading(this.#leading.signal)
  }

  /** Renews until a renewal has failed for the whole renew deadline. */
  async #renew(): Promise<void> {
    const { clock } = this.#options
    const { signal } = this.#stopping
    // The deadline counts from the request that acquired the Lease, however long its response and the leader's startup took.
    let renewedAtMs = this.#observed?.atMs ?? clock.monotonic()
    let attemptedAtMs = renewedAtMs
    while (!signal.aborted) {
      // After a slow attempt, the next one is already due.
      const dueMs = attemptedAtMs + this.#retryPeriodMs - clock.monotonic()
      await clock.sleep(clock.roughly(Math.max(0, dueMs)), signal).catch(() => undefined)
      if (signal.aborted) return
      const leftMs = renewedAtMs + this.#renewDeadlineMs - clock.monotonic()
      if (leftMs <= 0) return
      attemptedAtMs = clock.monotonic()
      if (await this.#tryAcquireOrRenew(leftMs)) renewedAtMs = attemptedAtMs
      // Another candidate holds the Lease, so retrying is pointless.
      else if (this.leader !== '' && this.leader !== this.#options.identity) return
    }
  }

  /** Makes one attempt to acquire or renew the Lease within `limitMs`. */
  async #tryAcquireOrRenew(limitMs: number): Promise<boolean> {
    const { clock, logger } = this.#options
    const attempt = new AbortController()
    this.#current = attempt
    const { signal } = attempt
    // Using half the deadline leaves time to try another server if this one hangs.
    const cancel = clock.timer(Math.min(limitMs, this.#renewDeadlineMs / 2), () => attempt.abort(new Error('the Lease request timed out')))
    try {
      // An in-process transport ignores the signal, but the attempt must still end in time.
      const held = await untilAborted(this.#attempt(signal), signal)
      this.#failures = 0
      return held
    } catch (error) {
      this.#failures++
      // Another candidate created the Lease first. The next attempt observes it.
      if (hasReason(error, 'AlreadyExists')) return false
      if (!this.#stopping.signal.aborted)
        logger.warn(warning('Failed to acquire or renew the Lease', retried), { lease: this.#leaseName, error: messageOf(error) })
      return false
    } finally {
      cancel()
    }
  }

  async #attempt(signal: AbortSignal): Promise<boolean> {
    const { clock, identity } = this.#options
    if (this.#leads && this.#observed && holderOf(this.#observed.lease) === identity && isHeld(this.#observed, clock.monotonic())) {
      try {
        return await this.#write(this.#observed.lease, signal)
      } catch (error) {
        // If another client changed the Lease, read it again below.
        if (!hasReason(error, 'Conflict') && !hasReason(error, 'NotFound')) throw error
      }
    }
    const lease = await this.#read(signal)
    if (!lease) return this.#write(undefined, signal)
    const observed = observe(this.#observed, lease, clock.monotonic())
    this.#setObserved(observed)
    if (holderOf(lease) !== identity && isHeld(observed, clock.monotonic())) return false
    return this.#write(lease, signal)
  }

  #read(signal: AbortSignal): Promise<Lease | undefined> {
    const { namespace, name } = this.#options
    // Candidates poll often, so they read from the watch cache. A stale read only makes the update conflict.
    return ignoreNotFound(this.#leases().get(namespace, name, { signal, resourceVersion: '0' }))
  }

  async #write(before: Lease | undefined, signal: AbortSignal): Promise<boolean> {
    const { clock, identity, namespace, name } = this.#options
    // Take the time before the request, so that the Lease never expires later for the leader than for other candidates.
    const atMs = clock.monotonic()
    const spec: LeaseSpec = heldSpec({ identity, leaseDurationMs: this.#leaseDurationMs }, before?.spec, clock.now())
    const lease = before
      ? await this.#leases().update({ ...before, spec }, { signal })
      : await this.#leases().create({ metadata: { namespace, name }, spec }, { signal })
    this.#setObserved({ lease, atMs })
    return true
  }

  async #release(lease: Lease): Promise<void> {
    const { clock, logger } = this.#options
    const limit = new AbortController()
    const cancel = clock.timer(this.#retryPeriodMs, () => limit.abort(new Error('the Lease request timed out')))
    try {
      await untilAborted(this.#clearHolder(lease, limit.signal), limit.signal)
      logger.info('Released the Lease', { lease: this.#leaseName })
    } catch (error) {
      logger.warn(warning('Failed to release the Lease', { sameAs: 'Kubernetes' }), { lease: this.#leaseName, error: messageOf(error) })
    } finally {
      cancel()
    }
  }

  /** Retries on conflict, because a renewal that timed out or lost its response may have changed the Lease. */
  async #clearHolder(seen: Lease, signal: AbortSignal): Promise<void> {
    const { clock, identity, namespace, name } = this.#options
    for (let lease = seen; holderOf(lease) === identity; lease = await this.#leases().get(namespace, name, { signal }))
      try {
        await this.#leases().update({ ...lease, spec: releasedSpec(lease.spec, clock.now()) }, { signal })
        return
      } catch (error) {
        if (!hasReason(error, 'Conflict')) throw error
      }
  }

  #setObserved(observed: Observed): void {
    if (this.#observed && observed.atMs !== this.#observed.atMs) this.#hasSeenChange = true
    this.#observed = observed
    const leader = holderOf(observed.lease)
    if (leader === this.#reportedLeader) return
    this.#reportedLeader = leader
    if (leader !== '') this.#options.onNewLeader?.(leader)
  }

  #leases() {
    return this.#options.client.resource<Lease>(resources.leases)
  }

  get #leaseName(): string {
    return `${this.#options.namespace}/${this.#options.name}`
  }
}
