/** Decides whether a part of the input that a copy lacks could have changed the outcome of a failure. */
import { keyOf, type KubeObject, parseApiVersion } from '../api/object.js'
import { isRecord } from '../base/record.js'
import type { Gap, OmittedPart } from './copy.js'
import { isHook } from './hooks.js'

export const policyKinds: ReadonlySet<string> = new Set([
  'MutatingAdmissionPolicy',
  'MutatingAdmissionPolicyBinding',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
])

const decidingKinds: ReadonlySet<string> = new Set([
  ...`Pod Deployment ReplicaSet ReplicationController StatefulSet DaemonSet Job CronJob HorizontalPodAutoscaler PodDisruptionBudget
  Node Namespace ResourceQuota LimitRange PriorityClass RuntimeClass PersistentVolume PersistentVolumeClaim StorageClass
  Service MutatingWebhookConfiguration ValidatingWebhookConfiguration`.split(/\s+/),
  ...policyKinds,
])

export const isDecidingKind = (kind: string): boolean => decidingKinds.has(kind)

/** Returns the deciding kind that differs from `kind` only in case. */
export function decidingKindLike(kind: string): string | undefined {
  return [...decidingKinds].find((each) => each !== kind && each.toLowerCase() === kind.toLowerCase())
}

/** Returns true for a gap that is no omission, although the objects that it concerns could change a verdict. */
export function isCaveat({ kind, omitted }: Gap): boolean {
  // A mutating policy is assumed to admit pods, and a file that was not read can hold any kind.
  return !omitted && !kind.startsWith('MutatingAdmissionPolicy') && (decidingKinds.has(kind) || kind === 'File')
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

/** Returns the omission of an object that cannot be loaded or applied, if it matters. */
export function omittedObject(object: KubeObject): OmittedPart | undefined {
  return canDecideOutcome(object) ? asOmission(object) : undefined
}

/** Returns the omission of a list that could not be read, if it matters. */
export function omittedList(kind: string, namespace?: string): OmittedPart | undefined {
  if (!decidingKinds.has(kind)) return undefined
  return { subject: namespace ? `${kind} objects in ${namespace}` : `${kind} objects`, namespace }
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
