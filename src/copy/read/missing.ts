/** Names the objects that files refer to but do not contain. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { PersistentVolumeClaim, Pod, PodSpec, PodTemplateSpec } from '../../api/types/core-v1.js'
import type { WarningReason } from '../../base/warning.js'
import type { Effect, Gap } from '../copy.js'
import { onlyInRehearsal } from './completeness.js'
import { Gaps } from './gaps.js'
import { builtinOf } from './kinds.js'

type Reference = readonly [kind: string, name: string | undefined, namespace?: string | undefined]

/** The reference leads nowhere in a cluster with these objects either. */
const dangling: WarningReason = { sameAs: 'Kubernetes' }
const inferredOrNoticed: WarningReason = {
  changesNoResult: 'no running pod needs them, or a copy infers them from its pods. A new pod that lacks one fails visibly',
}

/** Returns one gap for each kind that is missing. `hasAllOf` returns whether the files have all of the cluster's objects of a kind. */
export function missingReferences(objects: readonly UnknownObject[], hasAllOf: (kind: string) => boolean): Gap[] {
  const builtIn = ['PriorityClass system-node-critical', 'PriorityClass system-cluster-critical']
  const present = new Set([...builtIn, ...objects.map((object) => `${object.kind} ${keyOf(object)}`)])
  const effectOf = (referrer: UnknownObject, kind: string, key: string): Effect => {
    if (!referrer.metadata.uid) return dangling
    // A claim cannot be bound, and a pod cannot run, without its volume.
    const isNeeded = dependsOn(referrer, kind)
    if (hasAllOf(kind) && !(isNeeded && kind.startsWith('PersistentVolume'))) return dangling
    const hasDeployment = kind === 'ReplicaSet' && present.has(`Deployment ${key.replace(/-[^-]+$/, '')}`)
    if (!isNeeded || hasDeployment) return inferredOrNoticed
    // The names of pods' owners and volumes change, so a baseline could not accept them.
    const namespace = kind === 'Node' ? undefined : referrer.metadata.namespace
    return { subject: namespace ? `${kind} objects in ${namespace}` : `${kind} objects`, namespace, limit: onlyInRehearsal }
  }

  const gaps = new Gaps()
  for (const object of objects) {
    for (const [kind, name, namespace] of referencesOf(object)) {
      const key = namespace ? `${namespace}/${name}` : name
      if (!name || !key || present.has(`${kind} ${key}`)) continue
      const problem = `The files refer to ${kind} objects that they do not contain`
      gaps.add(kind, problem, key, 'Add them to the files.', effectOf(object, kind, key))
    }
  }
  return gaps.list()
}

/** Returns whether the object of that kind decides where a running pod can go, or whether anything replaces it. */
function dependsOn(referrer: UnknownObject, kind: string): boolean {
  if (referrer.kind === 'PersistentVolumeClaim')
    return kind === 'PersistentVolume' && (referrer as PersistentVolumeClaim).status?.phase === 'Bound'
  const pod = referrer as Pod
  if (referrer.kind !== 'Pod' || !pod.spec?.nodeName || isPodFinished(pod) || pod.metadata.deletionTimestamp) return false
  return ['Node', 'PersistentVolumeClaim', controllerOf(pod)?.kind].includes(kind)
}

/** The fields that refer to other objects, in the specs of all kinds. */
interface Spec {
  readonly template?: PodTemplateSpec
  readonly jobTemplate?: { readonly spec?: Spec }
  readonly volumeClaimTemplates?: readonly (PersistentVolumeClaim | null)[]
  readonly volumeName?: string
  readonly storageClassName?: string
}

function* referencesOf({ kind, metadata: { namespace, ownerReferences }, ...object }: UnknownObject): Generator<Reference> {
  for (const owner of ownerReferences ?? []) {
    // No copy has custom resources, so adding such an owner would not help.
    const info = owner && builtinOf(owner)
    if (info) yield [info.kind, owner.name, info.namespaced ? namespace : undefined]
  }
  const spec = (object.spec ?? {}) as Spec
  if (kind === 'PersistentVolumeClaim') {
    yield ['PersistentVolume', spec.volumeName]
    yield ['StorageClass', spec.storageClassName]
  }
  for (const claim of spec.volumeClaimTemplates ?? []) yield ['StorageClass', claim?.spec?.storageClassName]
  // An old ReplicaSet can refer to objects that were deleted long ago.
  if (kind === 'ReplicaSet' && ownerReferences) return
  const pod = kind === 'Pod' ? (spec as PodSpec) : (spec.jobTemplate?.spec ?? spec).template?.spec
  // The StatefulSet controller replaces a volume that has the name of a claim template.
  const supplied = new Set(spec.volumeClaimTemplates?.map((claim) => claim?.metadata?.name))
  if (pod) yield* referencesOfPod({ ...pod, volumes: pod.volumes?.filter((volume) => !supplied.has(volume?.name)) }, namespace)
}

function* referencesOfPod(pod: PodSpec, namespace: string | undefined): Generator<Reference> {
  yield ['Node', pod.nodeName]
  yield ['PriorityClass', pod.priorityClassName]
  yield ['RuntimeClass', pod.runtimeClassName]
  for (const volume of pod.volumes ?? []) yield ['PersistentVolumeClaim', volume?.persistentVolumeClaim?.claimName, namespace]
  for (const claim of pod.resourceClaims ?? []) {
    yield ['ResourceClaim', claim?.resourceClaimName, namespace]
    yield ['ResourceClaimTemplate', claim?.resourceClaimTemplateName, namespace]
  }
}
