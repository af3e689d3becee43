/** Rules out the changes that work on a copy, but that would harm a real application or be reverted. */
import type { KubeObject } from '../../api/object.js'
import type { Deployment, StatefulSet } from '../../api/types/apps-v1.js'
import type { PodSpec, Volume } from '../../api/types/core-v1.js'
import { scaledValue } from '../../controllers/common/int-or-percent.js'
import { isInferred } from '../../copy/seed/inferred.js'
import type { Inventory, Workload } from '../inventory.js'

const portableVolumes = ['configMap', 'secret', 'projected', 'downwardAPI', 'emptyDir', 'ephemeral', 'image', 'csi', 'nfs'] as const

/** Returns false if an operator or the add-on manager would undo a patch. */
export function isEditable(object: KubeObject): boolean {
  const { ownerReferences = [], labels = {}, deletionTimestamp } = object.metadata
  if (ownerReferences.length > 0 || deletionTimestamp || isInferred(object)) return false
  return labels['addonmanager.kubernetes.io/mode'] !== 'Reconcile' && !/operator/i.test(labels['app.kubernetes.io/managed-by'] ?? '')
}

/** Returns whether its pods are healthy, and have no data that ties them to a place or to one writer. */
export function hasPortablePods({ object, pods, ready }: Workload, inventory: Inventory): boolean {
  const spec = object?.spec?.template?.spec
  if (!spec || spec.nodeName || ready !== pods.length || ready !== object?.spec?.replicas) return false
  if ((object as StatefulSet).spec?.volumeClaimTemplates?.length) return false
  const claims = inventory.volumesOf({ metadata: object.metadata, spec })
  if (!claims.every(({ claim }) => claim?.spec?.accessModes?.some((mode) => mode.endsWith('Many')))) return false
  return (spec.volumes ?? []).every((volume) => volume.persistentVolumeClaim || isPortable(volume, spec))
}

function isPortable(volume: Volume, { containers, initContainers = [] }: PodSpec): boolean {
  if (!volume.hostPath) return portableVolumes.some((type) => volume[type])
  const mounts = [...containers, ...initContainers].flatMap(({ volumeMounts = [] }) => volumeMounts)
  return mounts.every(({ name, readOnly }) => name !== volume.name || readOnly)
}

/** Returns whether Kubernetes could run more of its pods. Whether the application supports that is a separate question. */
export function allowsMoreReplicas(workload: Workload, inventory: Inventory): boolean {
  return (
    workload.kind === 'Deployment' && !(workload.object as Deployment | undefined)?.spec?.paused && hasPortablePods(workload, inventory)
  )
}

/** A StatefulSet without claims can keep its data in its pods, and a rollout would then lose it. */
export function mayLoseData({ kind, object }: Workload, isQuorum: boolean): boolean {
  return kind === 'StatefulSet' && (isQuorum || (object?.spec?.template?.spec?.volumes ?? []).some(({ emptyDir }) => emptyDir))
}

/** Returns the number of replicas that a rollout stops at a time, or undefined if a new template does not replace all pods. */
export function unavailableInRollout({ kind, object }: Workload, replicas: number): number | undefined {
  if (kind === 'StatefulSet') {
    const { type, rollingUpdate } = (object as StatefulSet).spec?.updateStrategy ?? {}
    if (type === 'OnDelete' || rollingUpdate?.partition) return undefined
    if (type === 'Recreate') return replicas
    return Math.max(1, scaledValue(rollingUpdate?.maxUnavailable, replicas, 'up'))
  }
  const { paused, strategy } = (object as Deployment).spec ?? {}
  if (paused) return undefined
  if (strategy?.type === 'Recreate') return replicas
  const { maxSurge, maxUnavailable } = strategy?.rollingUpdate ?? {}
  const hasSurge = scaledValue(maxSurge, replicas, 'up') > 0
  return Math.max(hasSurge ? 0 : 1, scaledValue(maxUnavailable, replicas, 'down'))
}
