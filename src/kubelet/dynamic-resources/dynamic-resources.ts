/**
 * Prepares ResourceClaims before their pods start, and unprepares them after their last pod (KEP-4381). A claim that a driver may have
 * prepared is checkpointed until the driver has unprepared it. A failure before any driver call leaves no state, so the pod can be deleted.
 */
import type { AnyContainer } from '../../api/pods/containers.js'
import type { Pod, ResourceStatus } from '../../api/types/core-v1.js'
import type { ResourceClaim } from '../../api/types/resource-v1.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { RuntimeError } from '../runtime.js'
import type { ClaimedDevices } from '../devices/pod-devices.js'
import type { ClaimReference, DraDriver, Prepared, PreparedDevice } from './drivers.js'
import type { DeviceHealth } from './device-health.js'
import { claimUseError, claimsOf, type PodClaim, requestsOf } from './pod-claims.js'
import { claimsText, driversToCall, type NodeOperation, type PreparedClaim, readClaims, skippedByDriver } from './prepared-claims.js'

export interface DynamicResourcesOptions {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  readonly drivers: { get(name: string): Pick<DraDriver, 'prepare' | 'unprepare'>; readonly health: Pick<DeviceHealth, 'of'> }
  /** Returns the checkpoint, if it exists. */
  load(): string | undefined
  save(text: string): void
  /** Returns the CRC-32 of the text. */
  checksum(text: string): number
}

const reconcileMs = 60_000

export class DynamicResources {
  readonly #options: DynamicResourcesOptions
  /** The claims by "namespace/name". */
  readonly #claims = new Map<string, PreparedClaim>()
  #cancel: Cancel = () => undefined

  constructor(options: DynamicResourcesOptions) {
    this.#options = options
    const text = options.load()
    // A corrupt checkpoint is fatal, because starting empty would leak the prepared claims.
    if (text !== undefined) for (const claim of readClaims(text, options.checksum)) this.#claims.set(keyOf(claim), claim)
  }

  /** Periodically unprepares the claims of pods that are no longer running or starting. */
  start(isActive: (uid: string) => boolean): void {
    this.#cancel = this.#options.clock.timer(reconcileMs, () => {
      const gone = new Set([...this.#claims.values()].flatMap(({ pods }) => [...pods]).filter((uid) => !isActive(uid)))
      for (const uid of gone)
        this.unprepare(uid).catch((error: unknown) =>
          this.#options.logger.warn(warning('Failed to release the devices of an inactive pod', retried), { uid, error: messageOf(error) }),
        )
      this.start(isActive)
    })
  }

  stop(): void {
    this.#cancel()
  }

  /** Returns whether the pod has claims to unprepare. */
  holds(uid: string): boolean {
    for (const { pods } of this.#claims.values()) if (pods.has(uid)) return true
    return false
  }

  /** Throws RuntimeError. */
  async prepare(pod: Pod): Promise<void> {
    if (!pod.spec?.resourceClaims?.length && !pod.status?.extendedResourceClaimStatus) return
    try {
      await this.#prepare(pod)
    } catch (error) {
      const message = `Failed to prepare dynamic resources: prepare dynamic resources: ${messageOf(error)}`
      throw new RuntimeError('FailedPrepareDynamicResources', message, { cause: error })
    }
  }

  async #prepare(pod: Pod): Promise<void> {
    const { drivers } = this.#options
    const found = await this.#claimsOf(pod)
    for (const name of byDriver(found, 'NodePrepareResources').keys()) drivers.get(name)
    const claims = found.map((claim) => this.#remember(claim, pod.metadata.uid ?? ''))
    this.#save()
    const waiting = claims.filter(({ isPrepared }) => !isPrepared)
    for (const [name, batch] of byDriver(waiting, 'NodePrepareResources')) {
      const done = await drivers.get(name).prepare(batch)
      check('NodePrepareResources', batch, done)
      for (const claim of batch) claim.drivers.set(name, done[claim.uid]?.devices ?? [])
    }
    for (const claim of waiting) claim.isPrepared = true
    this.#save()
  }

  async #claimsOf(pod: Pod): Promise<PreparedClaim[]> {
    const api = this.#options.client.resource<ResourceClaim>(resources.resourceClaims)
    const { namespace = '' } = pod.metadata
    return Promise.all(
      claimsOf(pod).map(async (wanted) => {
        const { name } = wanted
        const claim = await api.get(namespace, name).catch((error: unknown) => {
          throw new Error(`fetch ResourceClaim ${name}: ${messageOf(error)}`, { cause: error })
        })
        const problem = claimUseError(pod, wanted, claim)
        if (problem) throw new Error(problem)
        const results = claim.status?.allocation?.devices?.results ?? []
        const drivers = new Map(results.map(({ driver }) => [driver, []]))
        return {
          uid: claim.metadata.uid ?? '',
          name,
          namespace,
          pods: new Set<string>(),
          drivers,
          skipped: skippedByDriver(results),
          isPrepared: false,
        }
      }),
    )
  }

  #remember(found: PreparedClaim, uid: string): PreparedClaim {
    const known = this.#claims.get(keyOf(found)) ?? found
    if (known.uid !== found.uid)
      throw new Error(
        `old ResourceClaim with same name ${found.name} and different UID ${known.uid} still exists (previous pod force-deleted?!)`,
      )
    this.#claims.set(keyOf(known), known)
    known.pods.add(uid)
    return known
  }

  /** Returns a container's devices, grouped by claim. */
  claimedBy(pod: Pod, container: AnyContainer): ClaimedDevices[] {
    return claimsOf(pod).flatMap((claim) => {
      const requests = requestsOf(pod, container, claim)
      return requests.length === 0 ? [] : [{ claim: claim.name, devices: this.#devicesFor(pod, claim, requests) }]
    })
  }

  #devicesFor({ metadata }: Pod, { name }: PodClaim, requests: readonly string[]): ClaimedDevices['devices'] {
    const known = this.#claims.get(keyOf({ namespace: metadata.namespace ?? '', name }))
    const isRequested = ({ requestNames = [] }: PreparedDevice) =>
      requestNames.length === 0 || requests.some((request) => request === '' || requestNames.includes(request))
    return [...(known?.drivers ?? [])].flatMap(([driver, all]) =>
      all.filter(isRequested).map(({ poolName = '', deviceName = '', cdiDeviceIds = [] }) => {
        return { driver, pool: poolName, device: deviceName, cdi: cdiDeviceIds }
      }),
    )
  }

  /** Returns the health of a container's devices under the claim names in its spec (KEP-4680). */
  healthOf(pod: Pod, container: AnyContainer): ResourceStatus[] {
    if (!pod.spec?.resourceClaims || !this.holds(pod.metadata.uid ?? '')) return []
    return claimsOf(pod).flatMap((claim) =>
      requestsOf(pod, container, claim).flatMap((request) => {
        const resources = this.#devicesFor(pod, claim, [request]).map(({ driver, pool, device, cdi }) => ({
          ...this.#options.drivers.health.of(driver, pool, device),
          resourceID: cdi[0] ?? `${driver}/${pool}/${device}`,
        }))
        const name = `claim:${claim.entry}${request === '' ? '' : `/${request}`}`
        return resources.length === 0 || claim.entry === '' ? [] : [{ name, resources }]
      }),
    )
  }

  /** Returns the CDI device names to pass to the container runtime. */
  devicesOf(pod: Pod, container: AnyContainer): string[] {
    return [...new Set(this.claimedBy(pod, container).flatMap(({ devices }) => devices.flatMap(({ cdi }) => cdi)))]
  }

  /** Unprepares the pod's claims. It is idempotent, and the caller must retry if it throws. */
  async unprepare(pod: string): Promise<void> {
    const { drivers } = this.#options
    const held = [...this.#claims.values()].filter(({ pods }) => pods.has(pod))
    const last = held.filter(({ pods }) => pods.size === 1)
    for (const { pods } of held) if (pods.size > 1) pods.delete(pod)
    for (const [name, batch] of byDriver(last, 'NodeUnprepareResources'))
      check('NodeUnprepareResources', batch, await drivers.get(name).unprepare(batch))
    for (const claim of last) this.#claims.delete(keyOf(claim))
    if (held.length > 0) this.#save()
  }

  #save(): void {
    this.#options.save(claimsText(this.#claims.values(), this.#options.checksum))
  }
}

function keyOf({ namespace, name }: Pick<ClaimReference, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`
}

function byDriver(claims: readonly PreparedClaim[], operation: NodeOperation): Map<string, PreparedClaim[]> {
  const batches = new Map<string, PreparedClaim[]>()
  for (const claim of claims) for (const name of driversToCall(claim, operation)) batches.set(name, [...(batches.get(name) ?? []), claim])
  return batches
}

function check(method: string, claims: readonly PreparedClaim[], done: Prepared): void {
  for (const [uid, { error }] of Object.entries(done)) {
    const claim = claims.find((each) => each.uid === uid)
    if (!claim) throw new Error(`${method} returned result for unknown claim UID ${uid}`)
    if (error) throw new Error(`${method} failed for ResourceClaim ${claim.name}: ${error}`)
  }
  const skipped = claims.length - Object.keys(done).length
  if (skipped !== 0) throw new Error(`${method} skipped ${skipped} ResourceClaims`)
}
