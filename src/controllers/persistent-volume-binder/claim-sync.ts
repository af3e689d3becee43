/** Syncs a PVC by applying the step from claim-step.ts. */
import { newestDefault } from '../../api/newest.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { betaStorageProvisionerAnnotation, defaultStorageClassAnnotations, storageProvisionerAnnotation } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import { podsOfClaim } from '../common/claims-of-pods.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { sameJson } from '../../api/same-json.js'
import { boundStatus, claimBoundTo, classOf, unboundStatus, volumeBoundTo } from './binding.js'
import { type ClaimStep, claimStep, type EventMessage } from './claim-step.js'
import { type Caches, indexes } from './caches.js'

export class ClaimSync {
  readonly #caches: Caches

  constructor(caches: Caches) {
    this.#caches = caches
  }

  async syncClaim(key: string): Promise<void> {
    const claim = this.#caches.claims.get(key)
    if (!claim) return
    await this.#carryOut(claim, claimStep(claim, this.#contextOf(key, claim)))
  }

  #contextOf(key: string, claim: PersistentVolumeClaim): Parameters<typeof claimStep>[1] {
    const { view, volumes, provisions, provisionsHostPaths } = this.#caches
    const lister = view.lister<PersistentVolume>(resources.persistentVolumes)
    const candidates = [...lister.by(indexes.freeByClass, classOf(claim)), ...lister.by(indexes.byClaim, key)]
    return {
      named: claim.spec?.volumeName ? volumes.get(claim.spec.volumeName) : undefined,
      candidates: candidates.map((volume) => volumes.of(volume)),
      storageClass: view.lister<StorageClass>(resources.storageClasses).get(classOf(claim)),
      defaultClass: newestDefault(view.lister<StorageClass>(resources.storageClasses).list(), defaultStorageClassAnnotations),
      unscheduledPods: podsOfClaim(view, key)
        .filter((pod) => !pod.spec?.nodeName && !isPodFinished(pod))
        .map(({ metadata }) => metadata.name ?? ''),
      provisions,
      provisionsHostPaths,
    }
  }

  async #carryOut(claim: PersistentVolumeClaim, step: ClaimStep): Promise<void> {
    switch (step.do) {
      case 'bind':
        return this.#bind(claim, step.volume)
      case 'wait':
        if (step.event) this.#recordEvent(claim, step.event)
        return void (await this.#setStatus(claim, unboundStatus(claim, 'Pending')))
      case 'lose':
        if (await this.#setStatus(claim, unboundStatus(claim, 'Lost'))) this.#recordEvent(claim, step.event)
        return undefined
      case 'use-class':
        return this.#update({ ...claim, spec: { ...claim.spec, storageClassName: step.name } })
      case 'provision':
        return this.#provision(claim, step.provisioner)
      case 'fail':
        throw new Error(step.message)
    }
  }

  /** Binds with up to four writes. If it is interrupted, the next sync completes the remaining ones. */
  async #bind(claim: PersistentVolumeClaim, found: PersistentVolume): Promise<void> {
    const { view, volumes } = this.#caches
    const resource = view.client.resource<PersistentVolume>(resources.persistentVolumes)
    let volume = found
    const bound = volumeBoundTo(volume, claim)
    if (bound) volume = volumes.wrote(await resource.update(bound))
    if (volume.status?.phase !== 'Bound')
      volume = volumes.wrote(await resource.updateStatus({ ...volume, status: { ...volume.status, phase: 'Bound' } }))
    const pointing = claimBoundTo(claim, volume)
    if (pointing) await this.#update(pointing)
    const latest = this.#caches.claims.get(`${claim.metadata.namespace}/${claim.metadata.name}`) ?? claim
    await this.#setStatus(latest, boundStatus(latest, volume))
  }

  async #provision(claim: PersistentVolumeClaim, provisioner: string): Promise<void> {
    const annotations = {
      ...claim.metadata.annotations,
      [betaStorageProvisionerAnnotation]: provisioner,
      [storageProvisionerAnnotation]: provisioner,
    }
    if (!sameJson(annotations, claim.metadata.annotations)) await this.#update({ ...claim, metadata: { ...claim.metadata, annotations } })
    this.#recordEvent(claim, {
      type: 'Normal',
      reason: 'ExternalProvisioning',
      message: `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`,
    })
  }

  async #update(claim: PersistentVolumeClaim): Promise<void> {
    const { view, claims } = this.#caches
    claims.wrote(await view.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims).update(claim))
  }

  /** Returns whether the status changed. */
  async #setStatus(claim: PersistentVolumeClaim, status: NonNullable<PersistentVolumeClaim['status']>): Promise<boolean> {
    if (sameJson(status, claim.status)) return false
    const { view, claims } = this.#caches
    const resource = view.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
    claims.wrote(await resource.updateStatus({ ...claim, status }))
    return true
  }

  #recordEvent(claim: PersistentVolumeClaim, { type, reason, message }: EventMessage): void {
    this.#caches.view.events.event({ ...claim, apiVersion: 'v1', kind: 'PersistentVolumeClaim' }, type, reason, message)
  }
}
