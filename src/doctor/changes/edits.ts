/** Finds the latest change of an object from its managedFields, and from the manifest that it was last applied with. */
import type { KubeObject } from '../../api/object.js'
import { lastAppliedAnnotation } from '../../api/structured-merge/last-applied.js'
import type { Service } from '../../api/types/core-v1.js'
import type { ManagedFieldsEntry } from '../../api/types/meta-v1.js'
import { isRecord } from '../../base/record.js'
import { sh } from '../../base/shell-word.js'
import { jsonPatch, kubectlOn, withBackup } from '../objects/kubectl.js'
import { jsonIn } from '../objects/parsing.js'
import type { Subject } from '../objects/subject.js'
import type { Change } from '../findings/change.js'
import { type Difference, drift, type Step, unknown } from '../findings/differences.js'
import { keyOfManifest, manifestKey } from './helm-records.js'
import { isScaling } from './routine.js'

/** The desired state of an object, and the command that restores it. */
export interface Manifest {
  readonly content: unknown
  /** Absent if the manifest does not say which object it describes. */
  readonly restore?: Restore
}

/**
 * Returns a command that applies a manifest. It reads the manifest when it runs, so that the doctor prints none of its values.
 * `kept` is a merge patch with the live values that must stay as they are.
 */
export type Restore = (kept?: { readonly spec: object }) => string

export const localPatch = (patch: object): string => sh`kubectl patch --local -f - --type=merge -p ${JSON.stringify(patch)}`

/** These managers are no editors, because they only fill in fields, such as the volume of a PersistentVolumeClaim. */
const controlPlane = /^(?:kube-|kubelet$|k3s$|quorate$)/

/** Returns the entries of the managers that apply the object or own a part of its content, newest first. */
export function editorsOf({ metadata }: KubeObject): readonly ManagedFieldsEntry[] {
  return (metadata.managedFields ?? [])
    .filter(({ manager = '', time, subresource }) => time && subresource !== 'status' && !controlPlane.test(manager))
    .filter(({ manager, fieldsV1 }) => manager === 'kubectl-client-side-apply' || Object.keys(contentOf(fieldsV1, 'f:')).length > 0)
    .reverse()
    .sort((a, b) => (b.time ?? '').localeCompare(a.time ?? ''))
}

/** Returns the fields other than the metadata and the status. */
export function contentOf(object: unknown, prefix = ''): Record<string, unknown> {
  const skipped = ['apiVersion', 'kind', 'metadata', 'status'].map((field) => prefix + field)
  return Object.fromEntries(Object.entries(isRecord(object) ? object : {}).filter(([key]) => !skipped.includes(key)))
}

/** Returns the manifest that `kubectl apply` has recorded. That of a Secret has its values, so its content is left out. */
export function lastApplied(subject: Subject, { metadata }: KubeObject): Manifest | undefined {
  const content = jsonIn(metadata.annotations?.[lastAppliedAnnotation] ?? 'null')
  if (!isRecord(content)) return undefined
  const manifest = { content: subject.kind === 'Secret' ? undefined : content }
  if (!content.kind || !content.metadata) return manifest
  // Ignore the annotation that a copy has kept from its original, because applying it would overwrite the original.
  if (keyOfManifest(content, subject.namespace) !== manifestKey(subject)) return undefined
  const view = kubectlOn('apply view-last-applied', subject)
  const apply = subject.namespace ? sh`kubectl apply -n ${subject.namespace} -f -` : 'kubectl apply -f -'
  return { ...manifest, restore: (kept) => (kept ? `${view} | ${localPatch(kept)} -o json | ${apply}` : `${view} | ${apply}`) }
}

export function editOf(subject: Subject, object: KubeObject, manifest: Manifest | undefined): Change | undefined {
  const [latest] = editorsOf(object)
  const isEdited = latest !== undefined && (latest.time ?? '') > (object.metadata.creationTimestamp ?? '')
  const found = drift(contentOf(manifest?.content), contentOf(object))
  const drifted = found.filter((each) => !isScaling(each))
  const change = { subject, verb: 'changed', rollback: manifest ? restoreOf(subject, manifest, found) : [] } as const
  const isByHand = isEdited && !isAuthor(latest, object)
  // Omit the time, because no entry records when a field was removed or a workload was scaled.
  if (drifted.length > 0 && !isByHand) return { ...change, differences: drifted }
  if (!isEdited) return undefined
  const edit = { ...change, atMs: Date.parse(latest.time ?? ''), manager: latest.manager }
  if (drifted.length > 0) return { ...edit, differences: drifted }
  // Ignore a change of the metadata alone, which leaves the generation as it is.
  if (!isByHand) return object.metadata.generation === 1 ? undefined : { ...edit, differences: [], rollback: [] }
  const differences = ownedFields(contentOf(latest.fieldsV1, 'f:'), subject.kind === 'Secret' ? unknown : object, [])
  // Offer a rollback only for a Secret, because applying a manifest again does not remove the fields that it never had.
  return { ...edit, differences, rollback: subject.kind === 'Secret' ? change.rollback : [] }
}

/** Returns the command that undoes an edit. It starts with a backup, because nothing else records the edited values. */
function restoreOf(subject: Subject, { content, restore }: Manifest, drifted: readonly Difference[]): readonly string[] {
  if (!restore) return []
  // The ports of a Service are merged by their number, so applying the old one would keep the new one too.
  const hasOtherPorts = subject.kind === 'Service' && !subject.group && drifted.some(({ path }) => path[1] === 'ports')
  const ports = hasOtherPorts ? [jsonPatch(subject, { op: 'add', path: '/spec/ports', value: (content as Service).spec?.ports })] : []
  const scaling = drifted.find(isScaling)
  return [withBackup(subject, [...ports, restore(scaling && { spec: { replicas: scaling.after } })].join(' && '))]
}

/** Returns whether the manager applies the whole object. It then owns all fields, so they do not show what it changed. */
function isAuthor({ manager = '' }: ManagedFieldsEntry, { metadata }: KubeObject): boolean {
  if (/^kubectl-(?:edit|patch|set|replace)$/.test(manager)) return false
  return /apply|^helm|^kubectl$/.test(manager) || !metadata.managedFields?.some(({ time }) => time === metadata.creationTimestamp)
}

/** Walks a field set, in which "f:NAME" is a field and "k:JSON" is the list item with those keys. */
function ownedFields(fields: Record<string, unknown>, value: unknown, path: readonly Step[]): readonly Difference[] {
  if (Object.keys(fields).length === 0 || '.' in fields) return [{ path, before: unknown, after: value ?? unknown }]
  return Object.entries(fields).flatMap(([key, below]) => {
    if (!isRecord(below)) return []
    const name = key.slice('f:'.length)
    if (key.startsWith('f:')) return ownedFields(below, isRecord(value) ? value[name] : unknown, [...path, name])
    const keys = key.startsWith('k:') ? jsonIn(name) : undefined
    if (!isRecord(keys)) return []
    const item: unknown = Array.isArray(value) ? value.find((each) => drift(keys, each).length === 0) : unknown
    return ownedFields(below, item, [...path, { item: Object.values(keys).join('/') }])
  })
}
