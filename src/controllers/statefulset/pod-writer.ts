/** Writes a StatefulSet's pods and PVCs, and records events for them. */
import { hasReason } from '../../api/status.js'
import type { StatefulSet } from '../../api/types/apps-v1.js'
import type { PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { isControlledBy } from '../../api/owner.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import type { View } from '../controller.js'
import { claimOwners, isStaleClaim } from './claims.js'
import { claimsOf, hasIdentity, identityLabels, makePod, ordinalOf, podName, type PodOrigin } from './identity.js'

export class PodWriter {
  readonly #set: StatefulSet
  readonly #view: View
  readonly #namespace: string

  constructor(set: StatefulSet, view: View) {
    this.#set = set
    this.#view = view
    this.#namespace = set.metadata.namespace ?? ''
  }

  /** Creates the PVCs and then the pod, because the scheduler needs the PVCs to place it. */
  async create(ordinal: number, origin: PodOrigin): Promise<void> {
    const name = podName(this.#set, ordinal)
    if (this.#claims(ordinal).some(({ there }) => there && isStaleClaim(this.#set, name, undefined, there))) {
      // Throw to retry, because the PVC's deletion does not enqueue the StatefulSet.
      throw new Error(`the PVCs of the previous pod ${name} have not been deleted yet`)
    }
    let pod: Pod
    try {
      await this.#makeClaims(ordinal)
      pod = await this.#pods().create(makePod(this.#set, ordinal, origin))
    } catch (error) {
      // The pod was created earlier and the cache is stale. Its watch event will follow.
      if (hasReason(error, 'AlreadyExists') && isControlledBy(await this.#pods().get(this.#namespace, name), this.#set)) return
      // Record no event if another owner's pod has the name, because it would repeat on every retry.
      if (!isNamespaceTerminatingError(error) && !hasReason(error, 'AlreadyExists')) this.#recordPodEvent('create', name, error)
      throw error
    }
    await this.updateClaimOwners(pod)
    this.#recordPodEvent('create', name)
  }

  async delete(pod: Pod): Promise<void> {
    const { name = '', uid } = pod.metadata
    try {
      await this.#pods().delete(this.#namespace, name, { preconditions: { uid } })
    } catch (error) {
      if (hasReason(error, 'NotFound')) return
      this.#recordPodEvent('delete', name, error)
      throw error
    }
    this.#recordPodEvent('delete', name)
  }

  /** Creates the missing PVCs of a Pending pod. */
  async createMissingClaims(pod: Pod): Promise<void> {
    const ordinal = ordinalOf(this.#set, pod)
    if (ordinal === undefined || pod.status?.phase !== 'Pending' || pod.metadata.deletionTimestamp) return
    await this.#makeClaims(ordinal)
    await this.updateClaimOwners(pod)
  }

  /** Reconciles the pod's identity labels, its PVCs and their owner references. */
  async updateIdentity(pod: Pod): Promise<void> {
    const ordinal = ordinalOf(this.#set, pod)
    if (ordinal === undefined) return
    await this.createMissingClaims(pod)
    const { name = '', uid } = pod.metadata
    const isIdentified = hasIdentity(pod)
    try {
      const hasOtherOwners = await this.updateClaimOwners(pod)
      if (isIdentified && !hasOtherOwners) return
      const body = { metadata: { uid, labels: identityLabels(name, ordinal) } }
      if (!isIdentified) await this.#pods().patch(this.#namespace, name, { type: 'merge', body })
    } catch (error) {
      this.#recordPodEvent('update', name, error)
      throw error
    }
    this.#recordPodEvent('update', name)
  }

  /** Updates the owner references of the pod's PVCs to match the retention policy. Returns whether any changed. */
  async updateClaimOwners(pod: Pod): Promise<boolean> {
    const ordinal = ordinalOf(this.#set, pod)
    if (ordinal === undefined) return false
    let hasChanged = false
    for (const { there } of this.#claims(ordinal)) {
      const ownerReferences = there && claimOwners(this.#set, pod, there)
      if (!ownerReferences) continue
      await this.#claimClient().update({ ...there, metadata: { ...there.metadata, ownerReferences } })
      hasChanged = true
    }
    return hasChanged
  }

  async #makeClaims(ordinal: number): Promise<void> {
    for (const { wanted, there } of this.#claims(ordinal)) {
      const { name } = wanted.metadata
      if (there?.metadata.deletionTimestamp) throw new Error(`pvc ${name} is being deleted`)
      if (there) continue
      const podAs = podName(this.#set, ordinal)
      const pod = `Pod ${podAs} in StatefulSet ${this.#set.metadata.name}`
      const ownerReferences = claimOwners(this.#set, { metadata: { name: podAs } }, wanted)
      try {
        await this.#claimClient().create({ ...wanted, metadata: { ...wanted.metadata, ...(ownerReferences ? { ownerReferences } : {}) } })
      } catch (error) {
        if (hasReason(error, 'AlreadyExists')) continue
        if (!isNamespaceTerminatingError(error))
          this.#recordEvent('Warning', 'FailedCreate', `Create Claim ${name} for ${pod} failed error: ${messageOf(error)}`)
        throw error
      }
      this.#recordEvent('Normal', 'SuccessfulCreate', `Create Claim ${name} ${pod} success`)
    }
  }

  #claims(ordinal: number): { readonly wanted: PersistentVolumeClaim; readonly there: PersistentVolumeClaim | undefined }[] {
    const lister = this.#view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims)
    return claimsOf(this.#set, ordinal).map((wanted) => ({ wanted, there: lister.get(`${this.#namespace}/${wanted.metadata.name}`) }))
  }

  #recordPodEvent(verb: 'create' | 'update' | 'delete', name: string, error?: unknown): void {
    const noun = { create: 'Create', update: 'Update', delete: 'Delete' }[verb]
    const what = `${noun} Pod ${name} in StatefulSet ${this.#set.metadata.name}`
    if (error === undefined) this.#recordEvent('Normal', `Successful${noun}`, `${what} successful`)
    else this.#recordEvent('Warning', `Failed${noun}`, `${what} failed error: ${messageOf(error)}`)
  }

  #recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#view.events.event({ ...this.#set, apiVersion: 'apps/v1', kind: 'StatefulSet' }, type, reason, message)
  }

  readonly #pods = () => this.#view.client.resource<Pod>(resources.pods)
  readonly #claimClient = () => this.#view.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
}
