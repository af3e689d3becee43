/** Validates the metadata that all kinds share, such as names, labels, owner references and finalizers. */
import { lazily } from '../../base/lazily.js'
import type { ObjectMeta, OwnerReference } from '../types/meta-v1.js'
import { type UnknownObject, versionKind } from '../object.js'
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
} from './names.js'

export interface NamedKind {
  readonly group: string
  readonly resource: string
  /** This is 'custom' for a custom resource. */
  readonly typeId?: 'custom'
}

type NameRule = (faults: FieldErrors, path: string, name: string) => void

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

/** Kinds that validate only the generated name, not generateName itself. */
const prefixNotValidated = new Set(['/replicationcontrollers', 'resource.k8s.io/deviceclasses'])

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
      'batch/jobs',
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
  return passesOfUpdate.find(([, kinds]) => kinds.has(kind) || kinds.has(of.group))?.[0] ?? ['change']
}

export interface MetadataUpdate {
  readonly old: UnknownObject
  readonly subresource?: string
  /** The UID that a patch set, if it differs from the stored one. */
  readonly otherUid?: string | undefined
}

export function validateObjectMeta(faults: FieldErrors, of: NamedKind, object: UnknownObject, update?: MetadataUpdate): void {
  const { metadata } = object
  const rule = nameRules[`${of.group}/${of.resource}`] ?? mustBeSubdomain
  if (!update) {
    newMetadataFaults(faults, of, metadata, rule)
    return
  }
  const lax: NamedKind = { ...of, typeId: 'custom' }
  newMetadataFaults(faults, lax, metadata, mustBePathSegment, update.old.metadata)
  changeFaults(faults, lax, metadata, update)
  for (const pass of passesOf(of, update.subresource)) {
    if (pass === 'new') newMetadataFaults(faults, of, metadata, rule, update.old.metadata)
    else changeFaults(faults, of, metadata, update)
  }
}

function newMetadataFaults(faults: FieldErrors, of: NamedKind, metadata: ObjectMeta, rule: NameRule, old?: ObjectMeta): void {
  const { name, generateName, finalizers } = metadata
  if (generateName && !prefixNotValidated.has(`${of.group}/${of.resource}`)) generatedNameFaults(faults, rule, generateName)
  if (!name) faults.required('metadata.name', 'name or generateName is required')
  else rule(faults, 'metadata.name', name)
  faults.nonNegative('metadata.generation', metadata.generation)
  commonFaults(faults, metadata, old)
  if (finalizers) finalizersFaults(faults, finalizers)
  domainsFaults(faults, of, finalizers)
}

function changeFaults(faults: FieldErrors, of: NamedKind, metadata: ObjectMeta, { old, otherUid }: MetadataUpdate): void {
  if (old.metadata.deletionTimestamp) noNewFinalizers(faults, metadata.finalizers, old.metadata.finalizers)
  if (otherUid !== undefined) faults.invalid('metadata.uid', otherUid, immutable)
  deletionFaults(faults, metadata, old.metadata)
  commonFaults(faults, metadata, old.metadata)
  domainsFaults(faults, of, metadata.finalizers)
}

function commonFaults(faults: FieldErrors, { labels, annotations, ownerReferences }: ObjectMeta, old: ObjectMeta | undefined): void {
  mustBeLabels(faults, 'metadata.labels', labels)
  mustBeAnnotations(faults, 'metadata.annotations', annotations)
  if (ownerReferences) ownersFaults(faults, ownerReferences, old?.ownerReferences)
}

/** A prefix may end in a dash. For validation, the dash and the character before it are replaced with a letter. */
function generatedNameFaults(faults: FieldErrors, rule: NameRule, prefix: string): void {
  const path = 'metadata.generateName'
  if (rule === mustBePathSegment) {
    for (const error of pathSegmentErrors(prefix, true)) faults.invalid(path, prefix, error)
    return
  }
  const prefixErrors = new FieldErrors()
  rule(prefixErrors, path, prefix.length > 1 && prefix.endsWith('-') ? `${prefix.slice(0, -2)}a` : prefix)
  for (const { detail } of prefixErrors.list) faults.invalid(path, prefix, detail)
}

/** "version" or "group/version". */
const apiVersionForm = /^(?:[^/]*\/)?[^/]+$/

function ownersFaults(faults: FieldErrors, owners: readonly OwnerReference[], oldOwners: readonly OwnerReference[] = []): void {
  const path = 'metadata.ownerReferences'
  // A stored object may have a malformed reference. It must stay updatable, or its finalizers could never be removed.
  const identity = ({ apiVersion, uid }: OwnerReference) => `${uid} ${apiVersion}`
  const stored = lazily(() => new Set(oldOwners.map(identity)))
  for (const [index, owner] of owners.entries()) {
    const { apiVersion = '', kind = '' } = owner
    if (!apiVersionForm.test(apiVersion) && !stored().has(identity(owner))) {
      if (apiVersion === '') faults.required(`${path}[${index}].apiVersion`, 'must not be empty')
      else faults.invalid(`${path}[${index}].apiVersion`, apiVersion, 'must be <group>/<version> or <version>')
    }
    for (const field of ['kind', 'name', 'uid'] as const)
      if (!owner[field]) faults.required(`${path}[${index}].${field}`, 'must not be empty')
    if (kind === 'Event' && (apiVersion === 'v1' || apiVersion === 'events.k8s.io/v1'))
      faults.invalid(`${path}[${index}]`, owner, `${versionKind(apiVersion, kind)} is disallowed from being an owner`)
  }
  const controllers = owners.filter(({ controller }) => controller === true)
  if (controllers.length > 1) {
    const [first, second] = controllers.map(({ kind, name }) => `${kind}/${name}`)
    faults.invalid(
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

function finalizersFaults(faults: FieldErrors, finalizers: readonly string[]): void {
  const path = 'metadata.finalizers'
  for (const finalizer of finalizers) mustBeQualified(faults, path, finalizer)
  if (finalizers.includes('orphan') && finalizers.includes('foregroundDeletion'))
    faults.invalid(path, finalizers, 'finalizer orphan and foregroundDeletion cannot be both set')
}

function domainsFaults(faults: FieldErrors, of: NamedKind, finalizers: readonly string[] = []): void {
  if (of.typeId === 'custom' || laxGroups.has(of.group)) return
  for (const [i, finalizer] of finalizers.entries()) ownDomainFaults(faults, `metadata.finalizers[${i}]`, finalizer)
}

export function finalizerFaults(faults: FieldErrors, path: string, finalizer: string): void {
  mustBeQualified(faults, path, finalizer)
  ownDomainFaults(faults, path, finalizer)
}

function ownDomainFaults(faults: FieldErrors, path: string, finalizer: string): void {
  if (!finalizer.includes('/') && !standardFinalizers.has(finalizer))
    faults.invalid(path, finalizer, 'name is neither a standard finalizer name nor is it fully qualified')
}

function deletionFaults(faults: FieldErrors, now: ObjectMeta, before: ObjectMeta): void {
  if (now.deletionTimestamp !== undefined && now.deletionTimestamp !== before.deletionTimestamp)
    faults.invalid('metadata.deletionTimestamp', now.deletionTimestamp, immutable)
  if (now.deletionGracePeriodSeconds !== undefined && now.deletionGracePeriodSeconds !== before.deletionGracePeriodSeconds)
    faults.invalid('metadata.deletionGracePeriodSeconds', now.deletionGracePeriodSeconds, immutable)
}

/** While an object is being deleted, finalizers may be removed but not added. */
function noNewFinalizers(faults: FieldErrors, now: readonly string[] = [], before: readonly string[] = []): void {
  const known = new Set(before)
  const added = now.filter((finalizer) => !known.has(finalizer))
  if (added.length > 0)
    faults.forbidden(
      'metadata.finalizers',
      `no new finalizers can be added if the object is being deleted, found new finalizers []string{${added.map((name) => JSON.stringify(name)).join(', ')}}`,
    )
}
