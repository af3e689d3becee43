/**
 * Protects PVCs in use from deletion. It removes the kubernetes.io/pvc-protection finalizer from a terminating PVC only when no scheduled
 * pod uses it. Finished pods count too, because the volume may still be mounted. It also maintains the Unused condition of bound PVCs
 * (KEP-5541).
 */
import { keyOf } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { claimNamesOf, indexPodsByClaim, podsOfClaim, usesClaim } from '../common/claims-of-pods.js'
import { withConditionInPlace } from '../../api/conditions.js'
import { finalizerStep, writeFinalizers } from '../common/finalizers.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { Controller, View } from '../controller.js'

const finalizer = 'kubernetes.io/pvc-protection'

export function persistentVolumeClaimProtectionController(): Controller {
  return {
    name: 'persistentvolumeclaim-protection-controller',
    watches: [
      { resource: resources.persistentVolumeClaims, toKeys: (object, _view, change) => (change === 'delete' ? [] : [keyOf(object)]) },
      {
        resource: resources.pods,
        toKeys: (object) => claimNamesOf(object as Pod).map((name) => `${object.metadata.namespace}/${name}`),
      },
    ],
    start: indexPodsByClaim,
    async reconcile(key, view) {
      const claim = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).get(key)
      if (!claim) return
      const next = finalizerStep(claim, finalizer, () => podsOfClaim(view, key).some((pod) => isUser(pod, claim)))
      if (!next) return reportUse(claim, podsOfClaim(view, key), view)
      if (claim.metadata.deletionTimestamp && (await isUsedByUnseenPod(claim, view))) return
      await writeFinalizers(view.client, resources.persistentVolumeClaims, claim, next)
    },
  }
}

/**
 * Returns whether the pod blocks the PVC's deletion. An unscheduled pod does not, because no kubelet starts a pod with a terminating PVC. A
 * pod that has shut down does not block its own ephemeral PVC, because a finalizer on the pod may be waiting for that PVC.
 */
function isUser(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if (!pod.spec?.nodeName || !usesClaim(pod, claim)) return false
  const isDone = pod.metadata.deletionTimestamp !== undefined && pod.metadata.deletionGracePeriodSeconds === 0
  return !isDone || pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === claim.metadata.name) === true
}

/** Lists pods from the API server, because a newly bound pod may not be in the cache. */
async function isUsedByUnseenPod(claim: PersistentVolumeClaim, view: View): Promise<boolean> {
  const { namespace = '' } = claim.metadata
  const { items } = await view.client.resource<Pod>(resources.pods).list({ namespace })
  return items.some((pod) => isUser(pod, claim))
}

/** Sets the Unused condition. Its lastTransitionTime shows how long the PVC has been unused. */
async function reportUse(claim: PersistentVolumeClaim, pods: readonly Pod[], { client, clock }: View): Promise<void> {
  if (claim.metadata.deletionTimestamp || claim.status?.phase !== 'Bound') return
  const condition = pods.some((pod) => !isPodFinished(pod) && usesClaim(pod, claim))
    ? { type: 'Unused', status: 'False', reason: 'PodUsingPVC', message: 'A pod is currently referencing this PVC' }
    : { type: 'Unused', status: 'True', reason: 'NoPodsUsingPVC', message: 'No pods are currently referencing this PVC' }
  const { conditions = [] } = claim.status
  if (conditions.some(({ type, status }) => type === condition.type && status === condition.status)) return
  const status = { ...claim.status, conditions: withConditionInPlace(conditions, condition, clock.now()) }
  await ignoreNotFound(client.resource(resources.persistentVolumeClaims).updateStatus({ ...claim, status }))
}
