/**
 * Keeps a claim that pods use from vanishing: the finalizer kubernetes.io/pvc-protection is taken off one that is being deleted
 * only when no pod with a node has it as a volume. Whether a pod has ended does not matter: it may still be mounted.
 * It also maintains the Unused condition of bound claims (KEP-5541).
 */
import { keyOf } from '../../api/object.js'
import type { PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { claimNamesOf, indexPodsByClaim, podsOfClaim, usesClaim } from '../common/claims-of-pods.js'
import { withConditionInPlace } from '../../api/conditions.js'
import { finalizerStep, writeFinalizers } from '../common/finalizers.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { unlessGone } from '../common/refusals.js'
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
 * A pod without a node counts not: no kubelet starts one whose claim is being deleted. Nor does one that its kubelet is done with for the
 * claim that is its own: it may be waiting, with a finalizer, for that claim to go.
 */
function isUser(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if (!pod.spec?.nodeName || !usesClaim(pod, claim)) return false
  const isDone = pod.metadata.deletionTimestamp !== undefined && pod.metadata.deletionGracePeriodSeconds === 0
  return !isDone || pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === claim.metadata.name) === true
}

/** Asks the API server itself before the claim is let go: a pod might have been bound just now. */
async function isUsedByUnseenPod(claim: PersistentVolumeClaim, view: View): Promise<boolean> {
  const { namespace = '' } = claim.metadata
  const { items } = await view.client.resource<Pod>(resources.pods).list({ namespace })
  return items.some((pod) => isUser(pod, claim))
}

/** Sets the Unused condition, whose transition time tells since when no pod has needed the claim. */
async function reportUse(claim: PersistentVolumeClaim, pods: readonly Pod[], { client, clock }: View): Promise<void> {
  if (claim.metadata.deletionTimestamp || claim.status?.phase !== 'Bound') return
  const condition = pods.some((pod) => !isPodFinished(pod) && usesClaim(pod, claim))
    ? { type: 'Unused', status: 'False', reason: 'PodUsingPVC', message: 'A pod is currently referencing this PVC' }
    : { type: 'Unused', status: 'True', reason: 'NoPodsUsingPVC', message: 'No pods are currently referencing this PVC' }
  const { conditions = [] } = claim.status
  if (conditions.some(({ type, status }) => type === condition.type && status === condition.status)) return
  const status = { ...claim.status, conditions: withConditionInPlace(conditions, condition, clock.now()) }
  await unlessGone(client.resource(resources.persistentVolumeClaims).updateStatus({ ...claim, status }))
}
