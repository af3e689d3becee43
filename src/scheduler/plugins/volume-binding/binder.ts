/** Writes the chosen PV or node for each PVC, and waits until the PVCs are bound. Until then, it holds the choices in memory. */
import type { PersistentVolume, PersistentVolumeClaim } from '../../../api/types/core-v1.js'
import { boundByControllerAnnotation, selectedNodeAnnotation } from '../../../api/well-known.js'
import { QuorateError } from '../../../base/errors.js'
import { resources } from '../../../client/resources.js'
import type { PluginDeps } from '../../config/plugin-deps.js'
import { until } from '../../framework/until.js'
import { claimKey, isFullyBound, type StorageListers } from './claims.js'

interface Bound {
  readonly claim: PersistentVolumeClaim
  readonly volume: PersistentVolume
}

interface Assumed {
  readonly volumes: readonly Bound[]
  readonly provision: readonly PersistentVolumeClaim[]
  readonly node: string
}

interface AwaitedClaim {
  readonly key: string
  /** The resourceVersion at which the node was selected for provisioning. It is undefined for a PVC that gets an existing PV. */
  readonly selectedAt?: number
}

export class VolumeBinder {
  readonly #storage: StorageListers
  readonly #deps: PluginDeps
  readonly #timeoutMs: number
  /** Keyed by UID, because a deleted pod can still wait for its volumes when another pod takes its name. */
  readonly #byPod = new Map<string, Assumed>()
  /** Maps each assumed PV's name to the key of its PVC. */
  readonly #taken = new Map<string, string>()
  /** Maps each PVC key to the node selected for provisioning. */
  readonly #selected = new Map<string, string>()
  readonly #waiting = new Set<() => void>()

  constructor(storage: StorageListers, deps: PluginDeps, timeoutMs: number) {
    this.#storage = storage
    this.#deps = deps
    this.#timeoutMs = timeoutMs
    const changed = () => {
      for (const check of this.#waiting) check()
    }
    storage.claims.addHandler({ onUpdate: changed, onDelete: changed })
  }

  /** Returns the PVC with its assumed selected-node annotation. */
  claim(key: string): PersistentVolumeClaim | undefined {
    const claim = this.#storage.claims.lister.get(key)
    const node = this.#selected.get(key)
    if (!claim || node === undefined || claim.metadata.annotations?.[selectedNodeAnnotation]) return claim
    return { ...claim, metadata: { ...claim.metadata, annotations: { ...claim.metadata.annotations, [selectedNodeAnnotation]: node } } }
  }

  /** Returns whether the PV is assumed for a different PVC. */
  isTaken(volume: string, claim: string): boolean {
    const by = this.#taken.get(volume)
    return by !== undefined && by !== claim
  }

  assume(pod: string, volumes: readonly Bound[], provision: readonly PersistentVolumeClaim[], node: string): void {
    this.#byPod.set(pod, { volumes, provision, node })
    for (const { claim, volume } of volumes) this.#taken.set(volume.metadata.name ?? '', claimKey(claim))
    for (const claim of provision) this.#selected.set(claimKey(claim), node)
  }

  forget(pod: string): void {
    const assumed = this.#byPod.get(pod)
    if (!assumed) return
    this.#byPod.delete(pod)
    for (const { volume } of assumed.volumes) this.#taken.delete(volume.metadata.name ?? '')
    for (const claim of assumed.provision) this.#selected.delete(claimKey(claim))
  }

  bind(pod: string, node: string, signal: AbortSignal): Promise<void> | undefined {
    const assumed = this.#byPod.get(pod)
    return assumed && this.#bind(pod, assumed, node, signal)
  }

  async #bind(pod: string, assumed: Assumed, node: string, signal: AbortSignal): Promise<void> {
    for (const bound of assumed.volumes) await this.#reserve(bound)
    const awaited: AwaitedClaim[] = assumed.volumes.map(({ claim }) => ({ key: claimKey(claim) }))
    for (const claim of assumed.provision) awaited.push({ key: claimKey(claim), selectedAt: await this.#select(claim, node) })
    await this.#untilBound(awaited, node, signal)
    this.forget(pod)
  }

  async #reserve({ claim, volume }: Bound): Promise<void> {
    const { namespace, name, uid, resourceVersion } = claim.metadata
    const current = volume.spec?.claimRef
    if (current?.uid === uid && current?.name === name) return
    const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion }
    // The resourceVersion makes the patch fail if the PV has since been bound to another PVC.
    const metadata = { resourceVersion: volume.metadata.resourceVersion, annotations: { [boundByControllerAnnotation]: 'yes' } }
    await this.#deps.client
      .resource<PersistentVolume>(resources.persistentVolumes)
      .patch('', volume.metadata.name ?? '', { type: 'merge', body: { metadata, spec: { claimRef } } })
  }

  /** Returns the PVC's new resourceVersion. */
  async #select({ metadata }: PersistentVolumeClaim, node: string): Promise<number> {
    const { namespace = '', name = '', uid } = metadata
    const body = { metadata: { uid, annotations: { [selectedNodeAnnotation]: node } } }
    const written = await this.#deps.client
      .resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
      .patch(namespace, name, { type: 'merge', body })
    return Number(written.metadata.resourceVersion)
  }

  #untilBound(claims: readonly AwaitedClaim[], node: string, signal: AbortSignal): Promise<void> {
    return until(() => claims.every((claim) => this.#isBound(claim, node)), {
      clock: this.#deps.clock,
      signal,
      timeoutMs: this.#timeoutMs,
      listeners: this.#waiting,
      timedOut: () => new QuorateError('VolumesNotBound', 'binding volumes: timed out waiting for the condition'),
    })
  }

  /** Returns whether the PVC is bound. Throws if it was deleted, or is no longer being provisioned for the node. */
  #isBound({ key, selectedAt }: AwaitedClaim, node: string): boolean {
    const claim = this.#storage.claims.lister.get(key)
    if (!claim) throw new QuorateError('VolumesNotBound', `binding volumes: PVC ${key} was deleted`)
    if (isFullyBound(claim)) return true
    const selected = claim.metadata.annotations?.[selectedNodeAnnotation]
    // The PVC is now being provisioned for another node, so the pod must be scheduled again.
    if (selected !== undefined && selected !== node)
      throw new QuorateError('VolumesNotBound', `binding volumes: PVC ${key} was assigned to another node`)
    // A provisioner removes the annotation to request another node, for example if this one has no capacity left.
    if (selected === undefined && selectedAt !== undefined && Number(claim.metadata.resourceVersion) > selectedAt)
      throw new QuorateError('VolumesNotBound', `binding volumes: provisioning failed for PVC "${claim.metadata.name}"`)
    return false
  }
}
