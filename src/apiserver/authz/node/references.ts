import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { PersistentVolume, Pod } from '../../../api/types/core-v1.js'
import { podReferences } from '../../../api/pods/references.js'

/** Kinds that a node may read because one of its pods uses them. */
export type ReferencedResource = 'secrets' | 'configmaps' | 'persistentvolumeclaims' | 'resourceclaims' | 'serviceaccounts'

/**
 * Indexes which nodes use which objects, for constant-time lookups. It replaces upstream's general graph, because every path has the form
 * object → [PV → PVC →] pod → node.
 */
export class NodeReferences {
  /** "secrets/ns/name" → node → number of its pods that use it. */
  readonly #nodes = new Map<string, Map<string, number>>()
  readonly #pods = new Map<string, { node: string; references: readonly string[] }>()
  readonly #volumes = new Map<string, { claim: string | undefined; secrets: readonly string[] }>()
  readonly #volumesOfSecret = new Map<string, Set<string>>()

  setPod(key: string, pod: Pod | undefined): void {
    const old = this.#pods.get(key)
    for (const reference of old?.references ?? []) this.#count(reference, old?.node ?? '', -1)
    this.#pods.delete(key)
    const node = pod?.spec?.nodeName
    if (!pod || !node) return
    const references = referencesOf(pod)
    this.#pods.set(key, { node, references })
    for (const reference of references) this.#count(reference, node, 1)
  }

  setVolume(name: string, volume: PersistentVolume | undefined): void {
    for (const secret of this.#volumes.get(name)?.secrets ?? []) {
      const volumes = this.#volumesOfSecret.get(secret)
      volumes?.delete(name)
      if (volumes?.size === 0) this.#volumesOfSecret.delete(secret)
    }
    this.#volumes.delete(name)
    if (!volume) return
    const claimRef = volume.spec?.claimRef
    const claim = claimRef?.name ? `${claimRef.namespace ?? ''}/${claimRef.name}` : undefined
    const secrets = volumeSecrets(volume)
    this.#volumes.set(name, { claim, secrets })
    for (const secret of secrets) {
      const volumes = this.#volumesOfSecret.get(secret) ?? new Set()
      volumes.add(name)
      this.#volumesOfSecret.set(secret, volumes)
    }
  }

  /** Returns true if a pod on the node uses the object. A Secret also counts if one of the pod's PVs needs it. */
  uses(node: string, resource: ReferencedResource, key: string): boolean {
    if (this.#nodes.get(`${resource}/${key}`)?.has(node)) return true
    if (resource !== 'secrets') return false
    for (const volume of this.#volumesOfSecret.get(key) ?? []) if (this.usesVolume(node, volume)) return true
    return false
  }

  usesVolume(node: string, volume: string): boolean {
    const claim = this.#volumes.get(volume)?.claim
    return claim !== undefined && this.uses(node, 'persistentvolumeclaims', claim)
  }

  #count(reference: string, node: string, by: 1 | -1): void {
    const counts = this.#nodes.get(reference) ?? new Map<string, number>()
    const left = (counts.get(node) ?? 0) + by
    if (left > 0) counts.set(node, left)
    else counts.delete(node)
    if (counts.size > 0) this.#nodes.set(reference, counts)
    else this.#nodes.delete(reference)
  }
}

/** Returns a pod's references. A mirror pod has none, because its node created it and could name any Secret. */
function referencesOf(pod: Pod): string[] {
  if (isMirrorPod(pod)) return []
  const namespace = pod.metadata.namespace ?? ''
  const used = podReferences(pod)
  const references: string[] = []
  const add = (resource: ReferencedResource) => (name: string) => references.push(`${resource}/${namespace}/${name}`)
  used.secrets.forEach(add('secrets'))
  used.configMaps.forEach(add('configmaps'))
  used.persistentVolumeClaims.forEach(add('persistentvolumeclaims'))
  used.resourceClaims.forEach(add('resourceclaims'))
  if (used.serviceAccount) add('serviceaccounts')(used.serviceAccount)
  // The result is kept for each pod, and a copy has no spare capacity.
  return references.slice()
}

/** Returns the Secrets ("namespace/name") that the kubelet needs for a PV. Secrets that only controllers use are excluded. */
function volumeSecrets(volume: PersistentVolume): string[] {
  const { spec } = volume
  const claimNamespace = spec?.claimRef?.namespace ?? ''
  const references = [
    spec?.cephfs?.secretRef,
    spec?.cinder?.secretRef,
    spec?.flexVolume?.secretRef,
    spec?.rbd?.secretRef,
    spec?.scaleIO?.secretRef,
    spec?.iscsi?.secretRef,
    spec?.storageos?.secretRef,
    spec?.csi?.nodePublishSecretRef,
    spec?.csi?.nodeStageSecretRef,
    spec?.csi?.nodeExpandSecretRef,
  ]
  const found = references.flatMap((ref) => (ref?.name ? [`${ref.namespace || claimNamespace}/${ref.name}`] : []))
  const azure = spec?.azureFile
  if (azure?.secretName) found.push(`${azure.secretNamespace || claimNamespace}/${azure.secretName}`)
  return found
}
