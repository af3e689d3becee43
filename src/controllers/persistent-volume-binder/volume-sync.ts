/** Syncs a PV by applying the step from volume-step.ts. */
import { ignoreNotFound } from '../../api/status.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { podsOfClaim } from '../common/claims-of-pods.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { volumeUnbound } from './binding.js'
import type { EventMessage } from './claim-step.js'
import { type Caches, claimKey } from './caches.js'
import { scrubVolume } from './recycler.js'
import { reclaim, volumeStep } from './volume-step.js'

type Phase = NonNullable<NonNullable<PersistentVolume['status']>['phase']>

export class VolumeSync {
  readonly #caches: Caches

  constructor(caches: Caches) {
    this.#caches = caches
  }

  async syncVolume(name: string): Promise<void> {
    const volume = this.#caches.volumes.get(name)
    if (!volume) return this.#caches.volumes.forget(name)
    const claim = await this.#claimOf(volume)
    const step = volumeStep(volume, claim)
    switch (step.do) {
      case 'set-phase':
        return void (await this.#setPhase(volume, step.phase))
      case 'wake-claim':
        return this.#caches.view.enqueue(claimKey(claim?.metadata.namespace, claim?.metadata.name))
      case 'mismatch':
        return this.#reportMismatch(volume, claim)
      case 'unbind':
        return this.#unbind(volume)
      case 'release':
        return this.#release(volume)
    }
  }

  /**
   * Returns the PVC in claimRef. It confirms a cache miss with a live read before the PV is released, because the PVC of a newly
   * provisioned PV may not be cached yet.
   */
  async #claimOf(volume: PersistentVolume): Promise<PersistentVolumeClaim | undefined> {
    const { view, claims } = this.#caches
    const { namespace = '', name = '', uid } = volume.spec?.claimRef ?? {}
    if (!uid) return undefined
    const cached = claims.get(`${namespace}/${name}`)
    if (cached?.metadata.uid === uid) return cached
    const isReleased = volume.status?.phase === 'Released' || volume.status?.phase === 'Failed'
    if (isReleased) return undefined
    const fresh = await ignoreNotFound(view.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims).get(namespace, name))
    return fresh?.metadata.uid === uid ? fresh : undefined
  }

  async #release(found: PersistentVolume): Promise<void> {
    const { phase } = found.status ?? {}
    const volume = phase === 'Released' || phase === 'Failed' ? found : await this.#setPhase(found, 'Released')
    const next = reclaim(volume)
    switch (next.do) {
      case 'keep':
        return undefined
      case 'fail':
        return this.#fail(volume, next.reason, next.message)
      case 'delete':
        if (volume.metadata.deletionTimestamp) return undefined
        await ignoreNotFound(this.#resource().delete('', volume.metadata.name ?? '', { preconditions: { uid: volume.metadata.uid } }))
        return undefined
      case 'recycle':
        return this.#recycle(volume)
    }
  }

  async #recycle(volume: PersistentVolume): Promise<void> {
    const { view } = this.#caches
    const { namespace, name } = volume.spec?.claimRef ?? {}
    const users = podsOfClaim(view, `${namespace}/${name}`).filter((pod) => !isPodFinished(pod))
    if (users.length > 0) {
      const names = users.map(({ metadata }) => metadata.name).join(',')
      return this.#recordEvent(volume, { type: 'Normal', reason: 'VolumeFailedRecycle', message: `Volume is used by pods: ${names}` })
    }
    const outcome = await scrubVolume(volume, view)
    if (outcome === 'running') return
    if (outcome !== 'done') return this.#fail(volume, 'VolumeFailedRecycle', `Recycle failed: ${outcome.failed}`)
    this.#recordEvent(volume, { type: 'Normal', reason: 'VolumeRecycled', message: 'Volume recycled' })
    await this.#unbind(volume)
  }

  async #unbind(volume: PersistentVolume): Promise<void> {
    const unbound = this.#caches.volumes.wrote(await this.#resource().update(volumeUnbound(volume)))
    await this.#setPhase(unbound, 'Available')
  }

  async #fail(volume: PersistentVolume, reason: string, message: string): Promise<void> {
    if (volume.status?.phase !== 'Failed') this.#recordEvent(volume, { type: 'Warning', reason, message })
    await this.#setPhase(volume, 'Failed', message)
  }

  async #setPhase(volume: PersistentVolume, phase: Phase, message?: string): Promise<PersistentVolume> {
    if (volume.status?.phase === phase) return volume
    const { message: _, ...status } = volume.status ?? {}
    const written = await this.#resource().updateStatus({ ...volume, status: { ...status, phase, ...(message ? { message } : {}) } })
    return this.#caches.volumes.wrote(written)
  }

  #reportMismatch(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined): void {
    const [volumeName, claimName] = [volume.metadata.name, claim?.metadata.name]
    const mismatchEvent = (message: string): EventMessage => ({ type: 'Warning', reason: 'VolumeMismatch', message })
    this.#recordEvent(
      volume,
      mismatchEvent(`Cannot bind PersistentVolume to requested PersistentVolumeClaim "${claimName}" due to incompatible volumeMode.`),
    )
    if (!claim) return
    const { type, reason, message } = mismatchEvent(
      `Cannot bind PersistentVolume "${volumeName}" to requested PersistentVolumeClaim "${claimName}" due to incompatible volumeMode.`,
    )
    this.#caches.view.events.event({ ...claim, apiVersion: 'v1', kind: 'PersistentVolumeClaim' }, type, reason, message)
  }

  #resource() {
    return this.#caches.view.client.resource<PersistentVolume>(resources.persistentVolumes)
  }

  #recordEvent(volume: PersistentVolume, { type, reason, message }: EventMessage): void {
    this.#caches.view.events.event({ ...volume, apiVersion: 'v1', kind: 'PersistentVolume' }, type, reason, message)
  }
}
