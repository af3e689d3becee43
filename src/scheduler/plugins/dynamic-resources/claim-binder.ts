/** Writes the allocations and reservations of a pod's ResourceClaims, and waits for their binding conditions. */
import { keyOf } from '../../../api/object.js'
import type { AllocationResult, ResourceClaim } from '../../../api/types/resource-v1.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { warning } from '../../../base/warning.js'
import type { PodInfo } from '../../cache/pod-info.js'
import type { PluginDeps } from '../../config/plugin-deps.js'
import { until } from '../../framework/until.js'
import { hasConditions, isPrepared } from './binding-conditions.js'
import { createClaim, deleteClaim, patchExtendedResourceClaimStatus, withdrawReservation, writeClaim } from './claim-writer.js'
import type { Devices } from './devices.js'
import type { ExtendedClaim } from './extended-claim.js'

export interface ReservedClaim {
  readonly claim: ResourceClaim
  /** Undefined if the claim is already allocated and only needs a reservation. */
  readonly allocation: AllocationResult | undefined
  /** Set for an extended resource claim, which must be created first. */
  readonly extended?: ExtendedClaim
}

interface WrittenClaim {
  readonly claim: ResourceClaim
  readonly isExtended: boolean
}

interface Reserved {
  readonly claims: readonly ReservedClaim[]
  /** The claims written so far, as the API server returned them. */
  readonly written: WrittenClaim[]
}

export class ClaimBinder {
  readonly #devices: Devices
  readonly #deps: PluginDeps
  readonly #timeoutMs: number
  readonly #byPod = new WeakMap<PodInfo, Reserved>()
  readonly #waiting = new Set<() => void>()

  constructor(devices: Devices, deps: PluginDeps, timeoutMs: number) {
    this.#devices = devices
    this.#deps = deps
    this.#timeoutMs = timeoutMs
    devices.claims.addHandler({
      onUpdate: () => {
        for (const check of this.#waiting) check()
      },
    })
  }

  reserve(pod: PodInfo, claims: readonly ReservedClaim[]): void {
    this.#byPod.set(pod, { claims, written: [] })
    for (const { claim, allocation } of claims) if (allocation) this.#devices.assume(claim, allocation)
  }

  /** Undoes the reservations, including written ones, because the next attempt may choose another node or fail. */
  unreserve(pod: PodInfo): void {
    const { claims, written } = this.#byPod.get(pod) ?? { claims: [], written: [] }
    this.#byPod.delete(pod)
    const uids = new Set(written.map(({ claim }) => claim.metadata.uid))
    // A written claim keeps its assumed allocation until the watch catches up.
    for (const { claim } of claims) if (!uids.has(claim.metadata.uid)) this.#devices.forget(claim)
    const { client, logger } = this.#deps
    for (const { claim, isExtended } of written) {
      const done = isExtended ? deleteClaim(claim, client) : withdrawReservation(claim, pod, client)
      done.catch((error: unknown) =>
        logger.warn(warning("Failed to release a pod's ResourceClaim", { sameAs: 'Kubernetes' }), {
          pod: pod.key,
          claim: keyOf(claim),
          error: messageOf(error),
        }),
      )
    }
  }

  bind(pod: PodInfo, node: string, signal: AbortSignal): Promise<void> | undefined {
    const reserved = this.#byPod.get(pod)
    return reserved && this.#bind(pod, reserved, node, signal)
  }

  async #bind(pod: PodInfo, { claims, written }: Reserved, node: string, signal: AbortSignal): Promise<void> {
    for (const each of claims) await this.#write(pod, each, written)
    // The cache may not include these writes yet.
    const current = ({ claim }: WrittenClaim) => {
      const shown = this.#devices.claims.lister.get(keyOf(claim))
      return shown?.status?.allocation ? shown : claim
    }
    if (!written.some(({ claim }) => hasConditions(claim))) return
    const about = { ...pod.pod, apiVersion: 'v1', kind: 'Pod' }
    const text = `waiting for binding conditions for device on node ${node}`
    this.#deps.events.event(about, 'Normal', 'BindingConditionsPending', text, { action: 'Scheduling', component: pod.schedulerName })
    await until(() => written.every((each) => isPrepared(current(each))), {
      clock: this.#deps.clock,
      signal,
      timeoutMs: this.#timeoutMs,
      listeners: this.#waiting,
      timedOut: () => new QuorateError('DevicesNotBound', 'device binding timeout'),
    })
  }

  async #write(pod: PodInfo, { claim, allocation, extended }: ReservedClaim, written: WrittenClaim[]): Promise<void> {
    const { client } = this.#deps
    if (!extended) {
      written.push({ claim: await writeClaim(claim, allocation, pod, this.#deps), isExtended: false })
      return
    }
    const created = await this.#create(claim, allocation, extended)
    // Record the claim now, so that `unreserve` deletes it if a later step fails.
    const place = written.push({ claim: created, isExtended: true }) - 1
    written[place] = { claim: await writeClaim(created, allocation, pod, this.#deps), isExtended: true }
    await patchExtendedResourceClaimStatus(pod, extended, created, client)
  }

  /** Creates the extended resource claim, and moves its assumed allocation to the UID that the API server assigned. */
  async #create(claim: ResourceClaim, allocation: AllocationResult | undefined, extended: ExtendedClaim): Promise<ResourceClaim> {
    const created = await createClaim(extended, this.#deps.client).catch((error: unknown) => {
      throw new QuorateError('ClaimNotCreated', `create claim for extended resources ${claim.metadata.namespace}/: ${messageOf(error)}`)
    })
    if (allocation) this.#devices.assume(created, allocation)
    this.#devices.forget(claim)
    return created
  }
}
