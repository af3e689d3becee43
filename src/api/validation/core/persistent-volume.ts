/** PersistentVolumes (core/v1). */
import { append } from '../../lists.js'
import { cloneJson } from '../../clone-json.js'
import type { PersistentVolume, PersistentVolumeSpec, SecretReference } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import { betaStorageClassAnnotation } from '../../well-known.js'
import { FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel, mustBeSubdomain, mustNotStepBack } from '../names.js'
import { positiveAmount } from '../resources.js'
import { hasInvalidTermValues, validateNodeSelector } from '../selectors.js'
import { nodeTermWarnings, stableLabel } from '../warnings.js'
import { oldVolumes } from './pod-warnings.js'
import { validateAccessModes, volumeModes } from './persistent-volume-claim-spec.js'
import {
  requiredFields,
  secretNamed,
  type SourceRule,
  validateAwsElasticBlockStore,
  validateAzureDisk,
  validateCsiDriverName,
  validateFc,
  validateFlexOptions,
  validateFlocker,
  validateGcePersistentDisk,
  validateHostPath,
  validateIscsi,
  validateIscsiInterface,
  validateNfs,
  validateQuobyte,
  validateStorageOs,
} from './volume-sources.js'

const reclaimPolicies = new Set(['Delete', 'Recycle', 'Retain'])

type Source<K extends keyof PersistentVolumeSpec> = SourceRule<NonNullable<PersistentVolumeSpec[K]>>

/** The sources, in upstream's order. If several are set, the first is validated and the others are forbidden. */
const rules = {
  hostPath: validateHostPath as Source<'hostPath'>,
  gcePersistentDisk: validateGcePersistentDisk as Source<'gcePersistentDisk'>,
  awsElasticBlockStore: validateAwsElasticBlockStore as Source<'awsElasticBlockStore'>,
  glusterfs: ((errors, path, source) => {
    requiredFields<NonNullable<typeof source>>('endpoints', 'path')(errors, path, source, { name: '' })
    if (source.endpointsNamespace !== undefined) mustBeLabel(errors, `${path}.endpointsNamespace`, source.endpointsNamespace)
  }) as Source<'glusterfs'>,
  flocker: validateFlocker as Source<'flocker'>,
  nfs: validateNfs as Source<'nfs'>,
  rbd: requiredFields('monitors', 'image') as Source<'rbd'>,
  quobyte: validateQuobyte as Source<'quobyte'>,
  cephfs: requiredFields('monitors') as Source<'cephfs'>,
  iscsi: ((errors, path, source, of) => {
    validateIscsi(errors, path, source)
    validateIscsiInterface(errors, `${path}.targetportal`, source, of.name)
    secretNamed(errors, `${path}.secretRef`, source.secretRef)
  }) as Source<'iscsi'>,
  cinder: ((errors, path, source) => {
    errors.text(`${path}.volumeID`, source.volumeID)
    secretNamed(errors, `${path}.secretRef`, source.secretRef, true)
  }) as Source<'cinder'>,
  fc: validateFc as Source<'fc'>,
  flexVolume: validateFlexOptions as Source<'flexVolume'>,
  azureFile: ((errors, path, source) => {
    requiredFields<NonNullable<typeof source>>('secretName', 'shareName')(errors, path, source, { name: '' })
    if (source.secretNamespace === '') errors.required(`${path}.secretNamespace`)
  }) as Source<'azureFile'>,
  vsphereVolume: requiredFields('volumePath') as Source<'vsphereVolume'>,
  photonPersistentDisk: requiredFields('pdID') as Source<'photonPersistentDisk'>,
  portworxVolume: requiredFields('volumeID') as Source<'portworxVolume'>,
  azureDisk: validateAzureDisk as Source<'azureDisk'>,
  scaleIO: requiredFields('gateway', 'system', 'volumeName') as Source<'scaleIO'>,
  local: ((errors, path, { path: file }) => {
    if (file) mustNotStepBack(errors, `${path}.path`, file)
    else errors.required(`${path}.path`)
  }) as Source<'local'>,
  storageos: ((errors, path, source) => {
    validateStorageOs(errors, path, source)
    secretNamed(errors, `${path}.secretRef`, source.secretRef, true)
  }) as Source<'storageos'>,
  csi: ((errors, path, source) => {
    validateCsiDriverName(errors, `${path}.driver`, source.driver)
    errors.text(`${path}.volumeHandle`, source.volumeHandle)
    for (const name of ['controllerPublishSecretRef', 'controllerExpandSecretRef', 'nodePublishSecretRef', 'nodeExpandSecretRef'] as const)
      validateSecretRef(errors, `${path}.${name}`, source[name])
  }) as Source<'csi'>,
} as const

const sourceNames = Object.keys(rules) as (keyof typeof rules)[]

function validateSecretRef(errors: FieldErrors, path: string, ref: SecretReference | undefined): void {
  if (!ref) return
  if (ref.name) mustBeSubdomain(errors, `${path}.name`, ref.name)
  else errors.required(`${path}.name`)
  if (ref.namespace) mustBeLabel(errors, `${path}.namespace`, ref.namespace)
  else errors.required(`${path}.namespace`)
}

function validateVolumeSpec(errors: FieldErrors, path: string, spec: PersistentVolumeSpec, name: string, old?: PersistentVolumeSpec): void {
  validateAccess(errors, path, spec)
  validateCapacity(errors, `${path}.capacity`, spec.capacity ?? {})
  if (spec.persistentVolumeReclaimPolicy)
    errors.optionalWord(`${path}.persistentVolumeReclaimPolicy`, spec.persistentVolumeReclaimPolicy, reclaimPolicies)
  if (spec.nodeAffinity) {
    const at = `${path}.nodeAffinity.required`
    const anyValue = hasInvalidTermValues(old?.nodeAffinity?.required)
    if (!spec.nodeAffinity.required) errors.required(at, 'must specify required node constraints')
    else validateNodeSelector(errors, at, spec.nodeAffinity.required, anyValue ? { anyValue } : {})
  }
  if (spec.storageClassName) mustBeSubdomain(errors, `${path}.storageClassName`, spec.storageClassName)
  errors.optionalWord(`${path}.volumeMode`, spec.volumeMode, volumeModes)
  validateCommon(errors, path, spec, name)
  validateAttributesClass(errors, path, spec)
}

/** Validates an inline volume spec (CSI migration), which cannot have a claimRef, a class or node affinity. */
export function validateInlineVolume(errors: FieldErrors, path: string, spec: PersistentVolumeSpec): void {
  const detail = 'may not be specified in the context of inline volumes'
  for (const name of ['claimRef', 'nodeAffinity'] as const) if (spec[name]) errors.forbidden(`${path}.${name}`, detail)
  if (Object.keys(spec.capacity ?? {}).length > 0) errors.forbidden(`${path}.capacity`, detail)
  if (!spec.csi) errors.required(`${path}.csi`, 'has to be specified in the context of inline volumes')
  validateAccess(errors, path, spec)
  if (spec.persistentVolumeReclaimPolicy && spec.persistentVolumeReclaimPolicy !== 'Retain')
    errors.forbidden(`${path}.persistentVolumeReclaimPolicy`, 'may only be Retain in the context of inline volumes')
  if (spec.storageClassName) errors.forbidden(`${path}.storageClassName`, detail)
  if (spec.volumeMode !== undefined && spec.volumeMode !== 'Filesystem')
    errors.forbidden(`${path}.volumeMode`, 'may not specify volumeMode other than Filesystem in the context of inline volumes')
  validateCommon(errors, path, { ...spec, nodeAffinity: undefined }, '')
}

function validateAccess(errors: FieldErrors, path: string, { accessModes }: PersistentVolumeSpec): void {
  if (!accessModes?.length) errors.required(`${path}.accessModes`)
  validateAccessModes(errors, `${path}.accessModes`, accessModes)
}

function validateCommon(errors: FieldErrors, path: string, spec: PersistentVolumeSpec, name: string): void {
  validateSource(errors, path, spec, name)
  const isRoot = /^\/+(?:\.\/*)*$/.test(spec.hostPath?.path ?? '')
  if (isRoot && spec.persistentVolumeReclaimPolicy === 'Recycle')
    errors.forbidden(`${path}.persistentVolumeReclaimPolicy`, "may not be 'recycle' for a hostPath mount of '/'")
}

function validateAttributesClass(errors: FieldErrors, path: string, spec: PersistentVolumeSpec): void {
  const { volumeAttributesClassName } = spec
  if (volumeAttributesClassName === undefined) return
  if (volumeAttributesClassName === '') errors.required(`${path}.volumeAttributesClassName`, 'an empty string is disallowed')
  else mustBeSubdomain(errors, `${path}.volumeAttributesClassName`, volumeAttributesClassName)
  if (!spec.csi) errors.required(`${path}.csi`, 'has to be specified when using volumeAttributesClassName')
}

function validateCapacity(errors: FieldErrors, path: string, capacity: Readonly<Record<string, string>>): void {
  const names = Object.keys(capacity)
  if (names.length === 0) errors.required(path)
  if (!Object.hasOwn(capacity, 'storage') || names.length > 1) errors.notSupported(path, capacity, ['storage'])
  for (const name of names) positiveAmount(errors, `${path}[${name}]`, capacity[name] ?? '')
}

function validateSource(errors: FieldErrors, path: string, spec: PersistentVolumeSpec, name: string): void {
  let found = false
  for (const kind of sourceNames) {
    const source = spec[kind]
    if (source === undefined) continue
    if (found && kind !== 'flexVolume')
      errors.forbidden(`${path}.${kind === 'cephfs' ? 'cephFS' : kind}`, 'may not specify more than 1 volume type')
    else {
      ;(rules[kind] as SourceRule<unknown>)(errors, `${path}.${kind}`, source, { name })
      if (kind === 'local' && !spec.nodeAffinity) errors.required(`${path}.nodeAffinity`, 'Local volume requires node affinity')
    }
    found = true
  }
  if (!found) errors.required(path, 'must specify a volume type')
}

/** Returns the volume source for the immutability check. controllerExpandSecretRef may be added once. */
function sourceOf(spec: PersistentVolumeSpec, old: PersistentVolumeSpec): unknown {
  const source: Record<string, unknown> = {}
  for (const kind of sourceNames) if (spec[kind] !== undefined) source[kind] = spec[kind]
  if (spec.csi && old.csi && !old.csi.controllerExpandSecretRef) {
    const { controllerExpandSecretRef: _, ...csi } = spec.csi
    source['csi'] = csi
  }
  return source
}

const none = {} as PersistentVolumeSpec

const oldMountOptions = 'volume.beta.kubernetes.io/mount-options'
/** The sources that support the mount-options annotation. */
const mountedWithOptions = [
  ...(['gcePersistentDisk', 'awsElasticBlockStore', 'glusterfs', 'nfs', 'rbd', 'quobyte', 'iscsi', 'cinder', 'cephfs'] as const),
  ...(['azureFile', 'vsphereVolume', 'azureDisk', 'photonPersistentDisk'] as const),
]

function validateMountOptions(errors: FieldErrors, { metadata, spec = none }: PersistentVolume): void {
  if (metadata.annotations?.[oldMountOptions] !== undefined && !mountedWithOptions.some((kind) => spec[kind]))
    errors.forbidden(`metadata.annotations.${oldMountOptions}`, 'may not specify mount options for this volume type')
}

type Affinity = PersistentVolumeSpec['nodeAffinity']

/** An update may replace a beta label key with its stable name. Returns the old affinity with those replacements. */
function withStableLabels(old: Affinity, now: Affinity): Affinity {
  const copy = cloneJson(old)
  for (const [i, term] of (copy?.required?.nodeSelectorTerms ?? []).entries())
    for (const [j, expression] of (term.matchExpressions ?? []).entries()) {
      const key = now?.required?.nodeSelectorTerms?.[i]?.matchExpressions?.[j]?.key
      if (key !== undefined && stableLabel(expression.key) === key) expression.key = key
    }
  return copy
}

export const persistentVolumeRules: KindRules<PersistentVolume> = {
  create(errors, volume) {
    validateVolumeSpec(errors, 'spec', volume.spec ?? none, volume.metadata.name ?? '')
    validateMountOptions(errors, volume)
  },
  update(errors, volume, { spec: old = none }) {
    const { metadata, spec = none } = volume
    // Upstream validates the volume in both its strategy and its update rule, so it reports each error twice.
    const found = new FieldErrors()
    validateVolumeSpec(found, 'spec', spec, metadata.name ?? '', old)
    validateMountOptions(found, volume)
    errors.addAll([...found.list, ...found.list])
    if (!sameJson(sourceOf(spec, old), sourceOf(old, old)))
      errors.forbidden('spec.persistentvolumesource', 'spec.persistentvolumesource is immutable after creation')
    if (spec.volumeMode !== old.volumeMode) errors.invalid('volumeMode', spec.volumeMode ?? null, immutable)
    if (old.nodeAffinity && !sameJson(spec.nodeAffinity, withStableLabels(old.nodeAffinity, spec.nodeAffinity)))
      errors.invalid('nodeAffinity', spec.nodeAffinity ?? null, immutable)
    if (old.volumeAttributesClassName !== undefined && spec.volumeAttributesClassName === undefined)
      errors.forbidden('spec.volumeAttributesClassName', 'update from non-nil value to nil is forbidden')
  },
  status() {},
  warnings({ metadata, spec = none }) {
    const warnings: string[] = []
    if (metadata.annotations?.[betaStorageClassAnnotation] !== undefined)
      warnings.push(
        'metadata.annotations[volume.beta.kubernetes.io/storage-class]: deprecated since v1.8; use "storageClassName" attribute instead',
      )
    if (metadata.annotations?.[oldMountOptions] !== undefined)
      warnings.push(`metadata.annotations[${oldMountOptions}]: deprecated since v1.31; use "mountOptions" attribute instead`)
    if (spec.persistentVolumeReclaimPolicy === 'Recycle')
      warnings.push(
        'spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.',
      )
    for (const [i, term] of (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).entries())
      append(warnings, nodeTermWarnings(`spec.nodeAffinity.required.nodeSelectorTerms[${i}]`, term))
    for (const kind of ['cephfs', 'photonPersistentDisk', 'scaleIO', 'storageos', 'glusterfs', 'rbd'] as const)
      if (spec[kind]) warnings.push(`spec.${kind === 'storageos' ? 'storageOS' : kind}: ${oldVolumes[kind]}`)
    return warnings
  },
}
