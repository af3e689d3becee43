/** Validates a pod's volumes (core/v1). Each needs exactly one source. */
import type {
  ConfigMapVolumeSource,
  CSIVolumeSource,
  DownwardAPIVolumeFile,
  DownwardAPIVolumeSource,
  EphemeralVolumeSource,
  GitRepoVolumeSource,
  ImageVolumeSource,
  KeyToPath,
  ProjectedVolumeSource,
  SecretVolumeSource,
  Volume,
  VolumeProjection,
} from '../../types/core-v1.js'
import { amountOf } from '../../resource-usage/amount.js'
import { validatePodCertificateProjection } from '../certificates/pod-certificate-projection.js'
import { validateSignerName } from '../certificates/signer-name.js'
import { lazily } from '../../../base/lazily.js'
import type { FieldErrors } from '../field-errors.js'
import { subdomainErrors } from '../name-errors.js'
import { isSubdomain, mustBeFreePath, mustBeLabel, mustBeRelativePath, mustBeSubdomain } from '../names.js'
import { validateTemplateMetadata } from '../template-metadata.js'
import { validateLabelSelector } from '../selectors.js'
import { validateFieldRef, validateResourceRef } from './container-parts.js'
import { validateClaimSpec } from './persistent-volume-claim-spec.js'
import { validateId } from './security-context.js'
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

/** Unlike a file, an emptyDir may have the sticky bit. */
const directoryModeMax = 0o1777
const tokenSecondsMin = 600
const tokenSecondsMax = 2 ** 32
const volumeFields = new Set(['metadata.annotations', 'metadata.labels', 'metadata.name', 'metadata.namespace', 'metadata.uid'])
const pullPolicies = new Set(['Always', 'IfNotPresent', 'Never'])

type Sources = Omit<Volume, 'name'>

/** Upstream's spelling of these fields in the "more than 1 volume type" error. */
const extraNames: Readonly<Record<string, string>> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' }

/** The sources, in upstream's order. If several are set, the first is validated and the others are forbidden. */
const rules: { readonly [K in keyof Sources]-?: SourceRule<NonNullable<Sources[K]>> } = {
  emptyDir: (errors, path, { sizeLimit, mode }) => {
    if (sizeLimit && amountOf(sizeLimit).nanos < 0n)
      errors.forbidden(`${path}.sizeLimit`, 'SizeLimit field must be a valid resource quantity')
    if (mode !== undefined && (mode < 0 || mode > directoryModeMax))
      errors.invalid(`${path}.mode`, mode, 'must be a number between 0 and 01777 (octal), both inclusive')
  },
  hostPath: validateHostPath,
  gitRepo: (errors, path, { repository, directory = '' }: GitRepoVolumeSource) => {
    errors.text(`${path}.repository`, repository)
    mustBeRelativePath(errors, `${path}.directory`, directory)
  },
  gcePersistentDisk: validateGcePersistentDisk,
  awsElasticBlockStore: validateAwsElasticBlockStore,
  secret: (errors, path, source: SecretVolumeSource) => {
    errors.text(`${path}.secretName`, source.secretName)
    validateFiles(errors, path, source)
  },
  nfs: validateNfs,
  iscsi: validateIscsi,
  glusterfs: requiredFields('endpoints', 'path'),
  flocker: validateFlocker,
  persistentVolumeClaim: requiredFields('claimName'),
  rbd: requiredFields('monitors', 'image'),
  cinder: (errors, path, source) => {
    errors.text(`${path}.volumeID`, source.volumeID)
    secretNamed(errors, `${path}.secretRef`, source.secretRef)
  },
  cephfs: requiredFields('monitors'),
  quobyte: validateQuobyte,
  downwardAPI: (errors, path, source: DownwardAPIVolumeSource) => {
    validateFileDefaults(errors, path, source)
    for (const file of source.items ?? []) validateFileOfApi(errors, path, file)
  },
  fc: validateFc,
  flexVolume: validateFlexOptions,
  configMap: (errors, path, source: ConfigMapVolumeSource) => {
    errors.text(`${path}.name`, source.name)
    validateFiles(errors, path, source)
  },
  azureFile: requiredFields('secretName', 'shareName'),
  vsphereVolume: requiredFields('volumePath'),
  photonPersistentDisk: requiredFields('pdID'),
  portworxVolume: requiredFields('volumeID'),
  azureDisk: validateAzureDisk,
  storageos: (errors, path, source) => {
    validateStorageOs(errors, path, source)
    secretNamed(errors, `${path}.secretRef`, source.secretRef)
  },
  projected: validateProjected,
  scaleIO: requiredFields('gateway', 'system', 'volumeName'),
  csi: (errors, path, { driver, nodePublishSecretRef }: CSIVolumeSource) => {
    validateCsiDriverName(errors, `${path}.driver`, driver)
    if (!nodePublishSecretRef) return
    if (!nodePublishSecretRef.name) errors.required(`${path}.nodePublishSecretRef.name`)
    else mustBeSubdomain(errors, `${path}.name`, nodePublishSecretRef.name)
  },
  ephemeral: validateEphemeral,
  image: (errors, path, { reference, pullPolicy }: ImageVolumeSource, { anyImageReference }) => {
    if (!anyImageReference) errors.text(`${path}.reference`, reference)
    errors.word(`${path}.pullPolicy`, pullPolicy, pullPolicies)
  },
}

const sourceNames = Object.keys(rules) as (keyof Sources)[]

interface VolumeOptions {
  readonly podName?: string
  readonly anyImageReference?: boolean
}

/** Returns the valid volumes by name. Only those can be mounted. */
export function validateVolumes(
  errors: FieldErrors,
  path: string,
  volumes: readonly Volume[] | undefined,
  options: VolumeOptions,
): ReadonlyMap<string, Volume> {
  if (!volumes || volumes.length === 0) return noVolumes
  const { podName } = options
  const good = new Map<string, Volume>()
  const ownClaims = lazily(() => new Set(volumes.filter(({ ephemeral }) => ephemeral).map(({ name }) => `${podName}-${name}`)))
  for (let i = 0; i < volumes.length; i++) {
    const volume = volumes[i] as Volume
    const at = `${path}[${i}]`
    const name = volume.name ?? ''
    const before = errors.count
    validateSource(errors, at, volume, options)
    if (name === '') errors.required(`${at}.name`)
    else mustBeLabel(errors, `${at}.name`, name)
    if (good.has(name)) errors.duplicate(`${at}.name`, name)
    if (errors.count === before) good.set(name, volume)
    const claim = volume.persistentVolumeClaim?.claimName
    if (claim && podName && ownClaims().has(claim))
      errors.invalid(`${at}.persistentVolumeClaim.claimName`, claim, 'must not reference a PVC that gets created for an ephemeral volume')
  }
  return good
}

const noVolumes: ReadonlyMap<string, Volume> = new Map()

function validateSource(errors: FieldErrors, path: string, volume: Volume, { podName, anyImageReference }: VolumeOptions): void {
  let found = false
  const given = Object.keys(volume).filter((name) => Object.hasOwn(rules, name)) as typeof sourceNames
  // If several sources are set, visit them in upstream's order.
  for (const name of given.length > 1 ? sourceNames : given) {
    const source = volume[name]
    if (source === undefined) continue
    if (found) errors.forbidden(`${path}.${extraNames[name] ?? name}`, 'may not specify more than 1 volume type')
    else {
      ;(rules[name] as SourceRule<unknown>)(errors, `${path}.${name}`, source, { name: volume.name ?? '', anyImageReference })
      if (name === 'ephemeral' && podName && volume.name) validateOwnClaim(errors, `${path}.name`, volume.name, `${podName}-${volume.name}`)
    }
    found = true
  }
  if (volume.iscsi) validateIscsiInterface(errors, `${path}.name`, volume.iscsi, volume.name ?? '')
  if (!found) errors.required(path, 'must specify a volume type')
}

/** The claim of an ephemeral volume is named after the pod and the volume. */
function validateOwnClaim(errors: FieldErrors, path: string, volume: string, claim: string): void {
  if (isSubdomain(claim)) return
  for (const error of subdomainErrors(claim)) errors.invalid(path, volume, `PVC name "${claim}": ${error}`)
}

const modeMax = 0o777

function validateMode(errors: FieldErrors, path: string, mode: number | undefined): void {
  if (mode !== undefined && (mode < 0 || mode > modeMax))
    errors.invalid(path, mode, 'must be a number between 0 and 0777 (octal), both inclusive')
}

interface FileDefaults {
  readonly defaultMode?: number
  readonly defaultUser?: number
}

function validateFileDefaults(errors: FieldErrors, path: string, { defaultMode, defaultUser }: FileDefaults): void {
  validateMode(errors, `${path}.defaultMode`, defaultMode)
  validateId(errors, `${path}.defaultUser`, defaultUser)
}

function validateFiles(errors: FieldErrors, path: string, source: FileDefaults & { items?: KeyToPath[] }): void {
  validateFileDefaults(errors, path, source)
  for (const [i, item] of (source.items ?? []).entries()) validateKeyToPath(errors, `${path}.items[${i}]`, item)
}

function validateKeyToPath(errors: FieldErrors, path: string, { key, path: file = '', mode, user }: KeyToPath): void {
  errors.text(`${path}.key`, key)
  errors.text(`${path}.path`, file)
  mustBeFreePath(errors, `${path}.path`, file)
  validateMode(errors, `${path}.mode`, mode)
  validateId(errors, `${path}.user`, user)
}

function validateFileOfApi(errors: FieldErrors, path: string, file: DownwardAPIVolumeFile): void {
  errors.text(`${path}.path`, file.path)
  mustBeFreePath(errors, `${path}.path`, file.path ?? '')
  if (file.fieldRef) {
    validateFieldRef(errors, `${path}.fieldRef`, file.fieldRef, volumeFields)
    if (file.resourceFieldRef) errors.invalid(path, 'resource', 'fieldRef and resourceFieldRef can not be specified simultaneously')
  } else if (file.resourceFieldRef) validateResourceRef(errors, `${path}.resourceFieldRef`, file.resourceFieldRef, true)
  else errors.required(path, 'one of fieldRef and resourceFieldRef is required')
  validateMode(errors, `${path}.mode`, file.mode)
  validateId(errors, `${path}.user`, file.user)
}

function validateProjected(errors: FieldErrors, path: string, projected: ProjectedVolumeSource): void {
  validateFileDefaults(errors, path, projected)
  const taken = new Set<string>()
  const take = (file: string | undefined, value: unknown) => {
    if (file === undefined) return
    if (taken.has(file)) errors.invalid(path, value, 'conflicting duplicate paths')
    taken.add(file)
  }
  projected.sources?.forEach((source, i) => validateProjection(errors, path, `${path}.sources[${i}]`, source, take))
}

function validateProjection(
  errors: FieldErrors,
  volumePath: string,
  path: string,
  source: VolumeProjection,
  take: (file: string | undefined, value: unknown) => void,
): void {
  let found = 0
  const validateKeys = (at: string, { name, items }: { name?: string; items?: KeyToPath[] }) => {
    found++
    errors.text(`${at}.name`, name)
    items?.forEach((item, i) => {
      validateKeyToPath(errors, `${at}.items[${i}]`, item)
      take(item.path || undefined, name)
    })
  }
  if (source.secret) validateKeys(`${path}.secret`, source.secret)
  if (source.configMap) validateKeys(`${path}.configMap`, source.configMap)
  if (source.downwardAPI) {
    found++
    for (const file of source.downwardAPI.items ?? []) {
      validateFileOfApi(errors, `${path}.downwardAPI`, file)
      take(file.path || undefined, file.path)
    }
  }
  if (source.serviceAccountToken) {
    found++
    const { expirationSeconds = 0, path: file, user } = source.serviceAccountToken
    const at = `${path}.serviceAccountToken.expirationSeconds`
    if (expirationSeconds < tokenSecondsMin) errors.invalid(at, expirationSeconds, 'may not specify a duration less than 10 minutes')
    if (expirationSeconds > tokenSecondsMax) errors.invalid(at, expirationSeconds, 'may not specify a duration larger than 2^32 seconds')
    // The path of the whole volume, as upstream reports it.
    if (!file) errors.required(`${volumePath}.path`)
    else mustBeFreePath(errors, `${volumePath}.path`, file)
    validateId(errors, `${path}.serviceAccountToken.user`, user)
  }
  if (source.clusterTrustBundle) {
    found++
    validateTrustBundle(errors, `${path}.clusterTrustBundle`, source.clusterTrustBundle)
    validateId(errors, `${path}.clusterTrustBundle.user`, source.clusterTrustBundle.user)
    take(source.clusterTrustBundle.path, source.clusterTrustBundle.path)
  }
  if (source.podCertificate) {
    found++
    validatePodCertificateProjection(errors, `${path}.podCertificate`, source.podCertificate, (file) => take(file, file))
    validateId(errors, `${path}.podCertificate.user`, source.podCertificate.user)
  }
  if (found > 1) errors.forbidden(path, 'may not specify more than 1 volume type per source')
}

function validateTrustBundle(errors: FieldErrors, path: string, bundle: NonNullable<VolumeProjection['clusterTrustBundle']>): void {
  const { name, signerName, labelSelector, path: file } = bundle
  if (name !== undefined && signerName !== undefined) errors.invalid(path, bundle, 'only one of name and signerName may be used')
  else if (name !== undefined) {
    if (name === '') errors.required(`${path}.name`, 'must be a valid object name')
    for (const error of subdomainErrors(name.slice(name.lastIndexOf(':') + 1)))
      errors.invalid(`${path}.name`, name, `not a valid clustertrustbundlename: ${error}`)
    if (labelSelector) errors.invalid(`${path}.labelSelector`, labelSelector, 'labelSelector must be unset if name is specified')
  } else if (signerName !== undefined) {
    validateSignerName(errors, `${path}.signerName`, signerName)
    validateLabelSelector(errors, `${path}.labelSelector`, labelSelector)
  } else errors.required(path, 'either name or signerName must be specified')
  errors.text(`${path}.path`, file)
  mustBeFreePath(errors, `${path}.path`, file ?? '')
}

function validateEphemeral(errors: FieldErrors, path: string, { volumeClaimTemplate }: EphemeralVolumeSource): void {
  const at = `${path}.volumeClaimTemplate`
  if (!volumeClaimTemplate) return errors.required(at)
  validateTemplateMetadata(errors, `${at}.metadata`, volumeClaimTemplate.metadata)
  validateClaimSpec(errors, `${at}.spec`, volumeClaimTemplate.spec ?? {})
}
