/** Validates the metadata that all kinds share, such as names, labels, owner references and finalizers. */
import { lazily } from '../../base/lazily.js'
import type { ManagedFieldsEntry, ObjectMeta, OwnerReference } from '../types/meta-v1.js'
import { type UnknownObject, versionKind } from '../object.js'
import { validateUnreservedName } from './admissionregistration/reserved-name.js'
import { FieldErrors, immutable } from './field-errors.js'
import { pathSegmentErrors } from './name-errors.js'
import {
  mustBeAnnotations,
  mustBeCanonicalIp,
  mustBeLabel,
  mustBeLabels,
  mustBePathSegment,
  mustBeQualified,
  mustBeSubdomain,
  utf8Length,
} from './names.js'

export interface NamedKind {
  readonly group: string
  readonly resource: string
  /** This is 'custom' for a custom resource. */
  readonly typeId?: 'custom'
}

type NameRule = (errors: FieldErrors, path: string, name: string) => void

/** The kinds whose names need not be DNS subdomains. ClusterTrustBundle's own rules validate its signer prefix. */
const nameRules: Readonly<Record<string, NameRule>> = {
  // The name rule of an embedded resource is unknown.
  '/': mustBePathSegment,
  '/namespaces': mustBeLabel,
  '/services': mustBeLabel,
  '/events': mustBePathSegment,
  'apps/statefulsets': mustBeLabel,
  'policy/poddisruptionbudgets': mustBePathSegment,
  'rbac.authorization.k8s.io/roles': mustBePathSegment,
  'rbac.authorization.k8s.io/rolebindings': mustBePathSegment,
  'rbac.authorization.k8s.io/clusterroles': mustBePathSegment,
  'rbac.authorization.k8s.io/clusterrolebindings': mustBePathSegment,
  'networking.k8s.io/ipaddresses': mustBeCanonicalIp,
  'apiregistration.k8s.io/apiservices': mustBePathSegment,
  'certificates.k8s.io/certificatesigningrequests': mustBePathSegment,
  'certificates.k8s.io/clustertrustbundles': mustBePathSegment,
}

/** The rules of these kinds ignore metadata, so the metadata of a new object is validated only if the rest of it is valid. */
export function validatesMetadataLast({ group, resource }: NamedKind): boolean {
  return (group === '' && resource === 'events') || (group === 'policy' && resource === 'poddisruptionbudgets')
}

/** These kinds apply their name rule only to the generated name. Their generateName must still be usable in a path. */
function ignoresPrefix({ group, resource }: NamedKind): boolean {
  return (group === '' && resource === 'replicationcontrollers') || (group === 'resource.k8s.io' && resource === 'deviceclasses')
}

/** Validates the metadata that the rules of a kind ignore. Kubernetes does so only if a new object has no other errors. */
export function validateIgnoredMetadata(errors: FieldErrors, of: NamedKind, object: UnknownObject): void {
  const { generateName } = object.metadata
  if (validatesMetadataLast(of)) validateObjectMeta(errors, of, object)
  else if (generateName && ignoresPrefix(of)) validateGeneratedName(errors, mustBePathSegment, generateName)
}

/** A metadata validation pass on update. 'new' applies the create rules, and 'change' applies the update rules. */
type MetadataPass = 'new' | 'change'

/**
 * After the shared rules, each kind validates an update's metadata zero to two more times, and each pass repeats its errors. Only a 'new'
 * pass validates generateName. Kinds that are not listed make one 'change' pass.
 */
const passesOfUpdate: readonly (readonly [readonly MetadataPass[], ReadonlySet<string>])[] = [
  [[], new Set(['/events', 'policy/poddisruptionbudgets'])],
  [
    ['new'],
    new Set([
      '/limitranges',
      'discovery.k8s.io/endpointslices',
      'storage.k8s.io/csinodes',
      'storage.k8s.io/volumeattachments',
      'admissionregistration.k8s.io',
      'flowcontrol.apiserver.k8s.io',
    ]),
  ],
  [['new', 'new'], new Set(['/persistentvolumes'])],
  [
    ['new', 'change'],
    new Set([
      '/namespaces',
      '/nodes',
      'certificates.k8s.io/certificatesigningrequests',
      'certificates.k8s.io/clustertrustbundles',
      'networking.k8s.io/ipaddresses',
      'node.k8s.io/runtimeclasses',
      'rbac.authorization.k8s.io',
      'storage.k8s.io/csistoragecapacities',
      'storage.k8s.io/storageclasses',
      'resource.k8s.io/deviceclasses',
      'resource.k8s.io/resourceclaims',
      'resource.k8s.io/resourceclaimtemplates',
      'storagemigration.k8s.io/storageversionmigrations',
    ]),
  ],
  [
    ['change', 'new'],
    new Set([
      '/configmaps',
      '/endpoints',
      '/persistentvolumeclaims',
      '/pods',
      '/secrets',
      '/serviceaccounts',
      'apps/controllerrevisions',
      'networking.k8s.io/ingressclasses',
      'networking.k8s.io/ingresses',
      'storage.k8s.io/volumeattributesclasses',
      'apiregistration.k8s.io',
    ]),
  ],
]
const looksOfStatus: Readonly<Record<string, readonly MetadataPass[]>> = {
  'batch/cronjobs': [],
  'policy/poddisruptionbudgets': [],
  'storage.k8s.io/volumeattachments': ['new'],
  'certificates.k8s.io/certificatesigningrequests': ['new', 'change'],
}

function passesOf(of: NamedKind, subresource: string | undefined): readonly MetadataPass[] {
  const kind = `${of.group}/${of.resource}`
  if (subresource === 'status') return looksOfStatus[kind] ?? ['change']
  if (subresource === 'finalize') return ['change']
  return passesOfUpdate.find(([, kinds]) => kinds.has(kind) || kinds.has(of.group))?.[0] ?? ['change']
}

export interface MetadataUpdate {
  readonly old: UnknownObject
  readonly subresource?: string
  /** The UID that a patch set, if it differs from the stored one. */
  readonly otherUid?: string | undefined
}

export function validateObjectMeta(errors: FieldErrors, of: NamedKind, object: UnknownObject, update?: MetadataUpdate): void {
  const { metadata } = object
  const rule = nameRules[`${of.group}/${of.resource}`] ?? mustBeSubdomain
  if (!update) {
    validateNewMetadata(errors, of, metadata, rule)
    if (of.group === 'admissionregistration.k8s.io') validateUnreservedName(errors, metadata.name)
    return
  }
  const lax: NamedKind = { group: of.group, resource: of.resource, typeId: 'custom' }
  validateNewMetadata(errors, lax, metadata, mustBePathSegment, update.old.metadata)
  validateChange(errors, lax, metadata, update)
  for (const pass of passesOf(of, update.subresource)) {
    if (pass === 'new') validateNewMetadata(errors, of, metadata, rule, update.old.metadata)
    else validateChange(errors, of, metadata, update)
  }
}

function validateNewMetadata(errors: FieldErrors, of: NamedKind, metadata: ObjectMeta, rule: NameRule, old?: ObjectMeta): void {
  const { name, generateName, finalizers } = metadata
  // A status update or an earlier release can have stored an invalid prefix, which must not block later updates.
  if (generateName && generateName !== old?.generateName && (rule === mustBePathSegment || !ignoresPrefix(of)))
    validateGeneratedName(errors, rule, generateName)
  if (!name) errors.required('metadata.name', 'name or generateName is required')
  else rule(errors, 'metadata.name', name)
  errors.nonNegative('metadata.generation', metadata.generation)
  validateCommon(errors, metadata, old)
  if (finalizers) validateFinalizers(errors, finalizers)
  validateDomains(errors, of, finalizers)
}

function validateChange(errors: FieldErrors, of: NamedKind, metadata: ObjectMeta, { old, otherUid }: MetadataUpdate): void {
  if (old.metadata.deletionTimestamp) noNewFinalizers(errors, metadata.finalizers, old.metadata.finalizers)
  if (otherUid !== undefined) errors.invalid('metadata.uid', otherUid, immutable)
  validateDeletion(errors, metadata, old.metadata)
  validateCommon(errors, metadata, old.metadata)
  validateDomains(errors, of, metadata.finalizers)
}

function validateCommon(errors: FieldErrors, metadata: ObjectMeta, old: ObjectMeta | undefined): void {
  const { labels, annotations, ownerReferences, managedFields } = metadata
  mustBeLabels(errors, 'metadata.labels', labels)
  mustBeAnnotations(errors, 'metadata.annotations', annotations)
  if (ownerReferences) validateOwners(errors, ownerReferences, old?.ownerReferences)
  if (managedFields) validateManagedFields(errors, managedFields, old?.managedFields)
}

const managerBytesMax = 128
const subresourceBytesMax = 256

/** Field tracking has already replaced entries that it cannot read. A name that an earlier release stored can stay. */
function validateManagedFields(errors: FieldErrors, entries: readonly ManagedFieldsEntry[], old: readonly ManagedFieldsEntry[] = []): void {
  for (const [index, { manager = '', subresource = '' }] of entries.entries()) {
    const isManagerTooLong = utf8Length(manager) > managerBytesMax
    const isSubresourceTooLong = utf8Length(subresource) > subresourceBytesMax
    if (!isManagerTooLong && !isSubresourceTooLong) continue
    if (old.some((entry) => (entry.manager ?? '') === manager && (entry.subresource ?? '') === subresource)) continue
    if (isManagerTooLong) errors.tooLong(`metadata.managedFields[${index}].manager`, managerBytesMax)
    if (isSubresourceTooLong) errors.tooLong(`metadata.managedFields[${index}].subresource`, subresourceBytesMax)
  }
}

/** A prefix may end in a dash. For validation, the dash and the character before it are replaced with a letter. */
function validateGeneratedName(errors: FieldErrors, rule: NameRule, prefix: string): void {
  const path = 'metadata.generateName'
  if (rule === mustBePathSegment) {
    for (const error of pathSegmentErrors(prefix, true)) errors.invalid(path, prefix, error)
    return
  }
  const prefixErrors = new FieldErrors()
  rule(prefixErrors, path, prefix.length > 1 && prefix.endsWith('-') ? `${prefix.slice(0, -2)}a` : prefix)
  for (const { detail } of prefixErrors.list) errors.invalid(path, prefix, detail)
}

/** "version" or "group/version". */
const apiVersionForm = /^(?:[^/]*\/)?[^/]+$/

function validateOwners(errors: FieldErrors, owners: readonly OwnerReference[], oldOwners: readonly OwnerReference[] = []): void {
  const path = 'metadata.ownerReferences'
  // A stored object may have a malformed reference. It must stay updatable, or its finalizers could never be removed.
  const identity = ({ apiVersion, uid }: OwnerReference) => `${uid} ${apiVersion}`
  const stored = lazily(() => new Set(oldOwners.map(identity)))
  for (const [index, owner] of owners.entries()) {
    const { apiVersion = '', kind = '' } = owner
    if (!apiVersionForm.test(apiVersion) && !stored().has(identity(owner))) {
      if (apiVersion === '') errors.required(`${path}[${index}].apiVersion`, 'must not be empty')
      else errors.invalid(`${path}[${index}].apiVersion`, apiVersion, 'must be <group>/<version> or <version>')
    }
    for (const field of ['kind', 'name', 'uid'] as const)
      if (!owner[field]) errors.required(`${path}[${index}].${field}`, 'must not be empty')
    if (kind === 'Event' && apiVersion === 'v1')
      errors.invalid(`${path}[${index}]`, owner, `${versionKind(apiVersion, kind)} is disallowed from being an owner`)
  }
  const controllers = owners.filter(({ controller }) => controller === true)
  if (controllers.length > 1) {
    const [first, second] = controllers.map(({ kind, name }) => `${kind}/${name}`)
    errors.invalid(
      path,
      owners,
      `Only one reference can have Controller set to true. Found "true" in references for ${first} and ${second}`,
    )
  }
}

/** These groups use generic validation, which does not require a domain in finalizer names. */
const laxGroups = new Set([
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'coordination.k8s.io',
  'node.k8s.io',
  'policy',
])
/** The standard finalizers, which need no domain. */
const standardFinalizers = new Set(['foregroundDeletion', 'orphan', 'kubernetes'])

function validateFinalizers(errors: FieldErrors, finalizers: readonly string[]): void {
  const path = 'metadata.finalizers'
  for (const finalizer of finalizers) mustBeQualified(errors, path, finalizer)
  if (finalizers.includes('orphan') && finalizers.includes('foregroundDeletion'))
    errors.invalid(path, finalizers, 'finalizer orphan and foregroundDeletion cannot be both set')
}

function validateDomains(errors: FieldErrors, of: NamedKind, finalizers: readonly string[] = []): void {
  if (of.typeId === 'custom' || laxGroups.has(of.group) || validatesMetadataLast(of)) return
  for (const [i, finalizer] of finalizers.entries()) validateOwnDomain(errors, `metadata.finalizers[${i}]`, finalizer)
}

export function validateFinalizer(errors: FieldErrors, path: string, finalizer: string): void {
  mustBeQualified(errors, path, finalizer)
  validateOwnDomain(errors, path, finalizer)
}

function validateOwnDomain(errors: FieldErrors, path: string, finalizer: string): void {
  if (!finalizer.includes('/') && !standardFinalizers.has(finalizer))
    errors.invalid(path, finalizer, 'name is neither a standard finalizer name nor is it fully qualified')
}

function validateDeletion(errors: FieldErrors, now: ObjectMeta, before: ObjectMeta): void {
  if (now.deletionTimestamp !== undefined && now.deletionTimestamp !== before.deletionTimestamp)
    errors.invalid('metadata.deletionTimestamp', now.deletionTimestamp, immutable)
  if (now.deletionGracePeriodSeconds !== undefined && now.deletionGracePeriodSeconds !== before.deletionGracePeriodSeconds)
    errors.invalid('metadata.deletionGracePeriodSeconds', now.deletionGracePeriodSeconds, immutable)
}

/** While an object is being deleted, finalizers may be removed but not added. */
function noNewFinalizers(errors: FieldErrors, now: readonly string[] = [], before: readonly string[] = []): void {
  const known = new Set(before)
  const added = now.filter((finalizer) => !known.has(finalizer))
  if (added.length > 0)
    errors.forbidden(
      'metadata.finalizers',
      `no new finalizers can be added if the object is being deleted, found new finalizers []string{${added.map((name) => JSON.stringify(name)).join(', ')}}`,
    )
}
