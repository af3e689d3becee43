/** Builds and inspects the ResourceClaims of pods (KEP-4381). */
import type { Pod, PodResourceClaim } from '../../api/types/core-v1.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import type { ResourceClaim, ResourceClaimConsumerReference, ResourceClaimTemplate } from '../../api/types/resource-v1.js'
import { controllerReference, isControlledBy } from '../../api/owner.js'
import { isPodFinished } from '../../api/pods/pod-state.js'

/** On a generated ResourceClaim, names its entry in the pod's spec.resourceClaims. */
export const podClaimAnnotation = 'resource.kubernetes.io/pod-claim-name'
const podKind = { group: '', version: 'v1', kind: 'Pod' }

/** The longest prefix that leaves room for a hyphen and five random characters in a 63-character name. */
const baseLengthMax = 57

export function claimFromTemplate(pod: Pod, entry: PodResourceClaim, { spec: template }: ResourceClaimTemplate): ResourceClaim {
  return {
    metadata: {
      generateName: generateName(pod.metadata.name ?? '', entry.name),
      namespace: pod.metadata.namespace,
      ...(template.metadata?.labels ? { labels: template.metadata.labels } : {}),
      annotations: { ...template.metadata?.annotations, [podClaimAnnotation]: entry.name },
      // As upstream, the ResourceClaim does not block the pod's foreground deletion.
      ownerReferences: [withoutBlocking(controllerReference(pod, podKind))],
    },
    spec: template.spec,
  }
}

function withoutBlocking({ blockOwnerDeletion: _, ...reference }: OwnerReference): OwnerReference {
  return reference
}

/** Returns "POD-CLAIM-". If that is too long, both parts are shortened proportionally. */
export function generateName(pod: string, entry: string): string {
  const length = pod.length + entry.length + 1
  const part = (text: string) => (length <= baseLengthMax ? text : text.slice(0, Math.floor((text.length * baseLengthMax) / length)))
  return `${part(pod)}-${part(entry)}-`
}

/** Finds the ResourceClaim generated for the pod's entry, even if the pod's status does not list it yet. */
export function claimMadeFor(pod: Pod, entry: PodResourceClaim, claims: readonly ResourceClaim[]): ResourceClaim | undefined {
  return claims.find((claim) => isControlledBy(claim, pod) && claim.metadata.annotations?.[podClaimAnnotation] === entry.name)
}

/** Returns the names of the pod's ResourceClaims, both referenced and generated. */
export function claimNames(pod: Pod): readonly string[] {
  const generated = new Map((pod.status?.resourceClaimStatuses ?? []).map(({ name, resourceClaimName }) => [name, resourceClaimName]))
  return (pod.spec?.resourceClaims ?? [])
    .map(({ name, resourceClaimName }) => resourceClaimName ?? generated.get(name))
    .filter((name) => name !== undefined)
}

/** Returns whether the pod has finished, or was deleted before it was scheduled. */
export const isPodDone = (pod: Pod): boolean => isPodFinished(pod) || (Boolean(pod.metadata.deletionTimestamp) && !pod.spec?.nodeName)

export const consumerOf = (pod: Pod): ResourceClaimConsumerReference => ({
  resource: 'pods',
  name: pod.metadata.name ?? '',
  uid: pod.metadata.uid ?? '',
})

/** Returns status.reservedFor without the pods for which `isGone` is true. Consumers that are not pods are kept. */
export function remainingReservations(
  claim: ResourceClaim,
  isGone: (consumer: ResourceClaimConsumerReference) => boolean,
): ResourceClaimConsumerReference[] {
  return (claim.status?.reservedFor ?? []).filter((consumer) => consumer.apiGroup || consumer.resource !== 'pods' || !isGone(consumer))
}
