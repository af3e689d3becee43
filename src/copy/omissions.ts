/** Decides whether a part of the input that a copy lacks could have changed a result. */
import { keyOf, type KubeObject, parseApiVersion } from '../api/object.js'
import { isRecord } from '../base/record.js'
import type { WarningReason } from '../base/warning.js'
import type { Effect, Limit, OmittedPart } from './copy.js'
import { isHook } from './hooks.js'
import { isLiveKind } from './read/kinds.js'

export const policyKinds: ReadonlySet<string> = new Set([
  'MutatingAdmissionPolicy',
  'MutatingAdmissionPolicyBinding',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
])

/** Drivers and controllers write these kinds, which limit where and how a new pod starts. */
export const supportingKinds: ReadonlySet<string> = new Set(
  `ControllerRevision CSIDriver CSINode CSIStorageCapacity VolumeAttachment
  DeviceClass DeviceTaintRule ResourceClaim ResourceClaimTemplate ResourceSlice`.split(/\s+/),
)

const decidingKinds: ReadonlySet<string> = new Set([
  ...`Pod Deployment ReplicaSet ReplicationController StatefulSet DaemonSet Job CronJob HorizontalPodAutoscaler PodDisruptionBudget
  Node Namespace ResourceQuota LimitRange PriorityClass RuntimeClass PersistentVolume PersistentVolumeClaim StorageClass
  Service MutatingWebhookConfiguration ValidatingWebhookConfiguration`.split(/\s+/),
  ...policyKinds,
  ...supportingKinds,
])

/** The limit of an object that a user can ask a cluster for, but that no scenario needs. */
export const onlyInCluster: Limit = { uses: ['cluster'], otherwise: { changesNoResult: 'no scenario depends on these objects' } }

/** The reason for confidential values, and for the exported kinds that affect no pod. */
export const likeLiveCopy: WarningReason = {
  changesNoResult: 'the user gets the same copy as from the live cluster, which never has these parts',
}

export const isDecidingKind = (kind: string): boolean => decidingKinds.has(kind)

/** Returns the deciding kind that differs from `kind` only in case. */
export function decidingKindLike(kind: string): string | undefined {
  return [...decidingKinds].find((each) => each !== kind && each.toLowerCase() === kind.toLowerCase())
}

/** Returns true for an object of a built-in kind that can decide an outcome, even if its API version is obsolete or misspelled. */
export function canDecideOutcome(object: KubeObject): boolean {
  // The group of a custom resource always has a dot.
  const { group } = parseApiVersion(object.apiVersion ?? '')
  const isBuiltIn = !group.includes('.') || group.endsWith('.k8s.io')
  return isBuiltIn && decidingKinds.has(object.kind ?? '') && !isHook(object)
}

export function asOmission(object: KubeObject): OmittedPart {
  const { kind, metadata } = object
  const name = metadata.name ?? metadata.generateName
  const namespace = kind === 'Namespace' ? name : metadata.namespace
  return {
    subject: `${kind} ${keyOf({ metadata: { ...metadata, name } })}`,
    namespace: typeof namespace === 'string' ? namespace : undefined,
  }
}

/** Returns the effect of an object that cannot be loaded or applied. */
export function effectOfObject(object: KubeObject): OmittedPart {
  return canDecideOutcome(object) ? asOmission(object) : { ...asOmission(object), limit: onlyInCluster }
}

/** Returns the effect of a list that could not be read, in whole or in part. */
export function effectOfList(kind: string, namespace?: string): Effect {
  const part = { subject: namespace ? `${kind} objects in ${namespace}` : `${kind} objects`, namespace }
  if (decidingKinds.has(kind)) return part
  return isLiveKind(kind) ? { ...part, limit: onlyInCluster } : likeLiveCopy
}

/** Returns the omission of an entry without a type or a name, unless it is unrelated YAML such as a chart's values. */
export function omittedEntry(value: unknown, source: string): OmittedPart | undefined {
  if (!isRecord(value)) return undefined
  const { apiVersion, kind, metadata, spec } = value
  // The values of many charts select a kind of workload.
  const isObject = kind ? decidingKinds.has(String(kind)) && Boolean(apiVersion ?? metadata ?? spec) : isRecord(metadata) && isRecord(spec)
  const isList = Array.isArray(value.items) && value.items.some((item) => isRecord(item) && isRecord(item.metadata))
  return isObject || isList ? { subject: source } : undefined
}
