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
import { signerNameFaults } from '../certificates/signer-name.js'
import { lazily } from '../../../base/lazily.js'
import type { FieldErrors } from '../field-errors.js'
import { subdomainErrors } from '../name-errors.js'
import { isSubdomain, mustBeFreePath, mustBeLabel, mustBeRelativePath, mustBeSubdomain } from '../names.js'
import { templateMetadataFaults } from '../template-metadata.js'
import { labelSelectorFaults } from '../selectors.js'
import { fieldRefFaults, resourceRefFaults } from './container-parts.js'
import { claimSpecFaults } from './persistent-volume-claim-spec.js'
import {
  awsElasticBlockStoreFaults,
  azureDiskFaults,
  csiDriverNameFaults,
  fcFaults,
  flexOptionsFaults,
  flockerFaults,
  gcePersistentDiskFaults,
  hostPathFaults,
  iscsiFaults,
  nfsFaults,
  quobyteFaults,
  secretNamed,
  type SourceRule,
  storageOsFaults,
  requiredFields,
} from './volume-sources.js'

const tokenSecondsMin = 600
const tokenSecondsMax = 2 ** 32
const volumeFields = new Set(['metadata.annotations', 'metadata.labels', 'metadata.name', 'metadata.namespace', 'metadata.uid'])
const pullPolicies = new Set(['Always', 'IfNotPresent', 'Never'])

type Sources = Omit<Volume, 'name'>

/** Upstream's spelling of these fields in the "more than 1 volume type" error. */
const extraNames: Readonly<Record<string, string>> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' }

/** The sources, in upstream's order. If several are set, the first is validated and the others are forbidden. */
const rules: { readonly [K in keyof Sources]-?: SourceRule<NonNullable<Sources[K]>> } = {
  emptyDir: (faults, path, { sizeLimit }) => {
    if (sizeLimit && amountOf(sizeLimit).nanos < 0n)
      faults.forbidden(`${path}.sizeLimit`, 'SizeLimit field must be a valid resource quantity')
  },
  hostPath: hostPathFaults,
  gitRepo: (faults, path, { repository, directory = '' }: GitRepoVolumeSource) => {
    faults.text(`${path}.repository`, repository)
    mustBeRelativePath(faults, `${path}.directory`, directory)
  },
  gcePersistentDisk: gcePersistentDiskFaults,
  awsElasticBlockStore: awsElasticBlockStoreFaults,
  secret: (faults, path, source: SecretVolumeSource) => {
    faults.text(`${path}.secretName`, source.secretName)
    filesFaults(faults, path, source)
  },
  nfs: nfsFaults,
  iscsi: iscsiFaults,
  glusterfs: requiredFields('endpoints', 'path'),
  flocker: flockerFaults,
  persistentVolumeClaim: requiredFields('claimName'),
  rbd: requiredFields('monitors', 'image'),
  cinder: (faults, path, source) => {
    faults.text(`${path}.volumeID`, source.volumeID)
    secretNamed(faults, `${path}.secretRef`, source.secretRef)
  },
  cephfs: requiredFields('monitors'),
  quobyte: quobyteFaults,
  downwardAPI: (faults, path, { defaultMode, items = [] }: DownwardAPIVolumeSource) => {
    modeFaults(faults, `${path}.defaultMode`, defaultMode)
    for (const file of items) fileOfApiFaults(faults, path, file)
  },
  fc: fcFaults,
  flexVolume: flexOptionsFaults,
  configMap: (faults, path, source: ConfigMapVolumeSource) => {
    faults.text(`${path}.name`, source.name)
    filesFaults(faults, path, source)
  },
  azureFile: requiredFields('secretName', 'shareName'),
  vsphereVolume: requiredFields('volumePath'),
  photonPersistentDisk: requiredFields('pdID'),
  portworxVolume: requiredFields('volumeID'),
  azureDisk: azureDiskFaults,
  storageos: (faults, path, source) => {
    storageOsFaults(faults, path, source)
    secretNamed(faults, `${path}.secretRef`, source.secretRef)
  },
  projected: projectedFaults,
  scaleIO: requiredFields('gateway', 'system', 'volumeName'),
  csi: (faults, path, { driver, nodePublishSecretRef }: CSIVolumeSource) => {
    csiDriverNameFaults(faults, `${path}.driver`, driver)
    if (!nodePublishSecretRef) return
    if (!nodePublishSecretRef.name) faults.required(`${path}.nodePublishSecretRef.name`)
    else mustBeSubdomain(faults, `${path}.name`, nodePublishSecretRef.name)
  },
  ephemeral: ephemeralFaults,
  image: (faults, path, { reference, pullPolicy }: ImageVolumeSource, { anyImageReference }) => {
    if (!anyImageReference) faults.text(`${path}.reference`, reference)
    faults.word(`${path}.pullPolicy`, pullPolicy, pullPolicies)
  },
}

const sourceNames = Object.keys(rules) as (keyof Sources)[]

interface VolumeOptions {
  readonly podName?: string
  readonly anyImageReference?: boolean
}

/** Returns the valid volumes by name. Only those can be mounted. */
export function volumesFaults(
  faults: FieldErrors,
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
    const before = faults.count
    sourceFaults(faults, at, volume, options)
    if (name === '') faults.required(`${at}.name`)
    else mustBeLabel(faults, `${at}.name`, name)
    if (good.has(name)) faults.duplicate(`${at}.name`, name)
    if (faults.count === before) good.set(name, volume)
    const claim = volume.persistentVolumeClaim?.claimName
    if (claim && podName && ownClaims().has(claim))
      faults.invalid(`${at}.persistentVolumeClaim.claimName`, claim, 'must not reference a PVC that gets created for an ephemeral volume')
  }
  return good
}

const noVolumes: ReadonlyMap<string, Volume> = new Map()

function sourceFaults(faults: FieldErrors, path: string, volume: Volume, { podName, anyImageReference }: VolumeOptions): void {
  let found = false
  const given = Object.keys(volume).filter((name) => Object.hasOwn(rules, name)) as typeof sourceNames
  // If several sources are set, visit them in upstream's order.
  for (const name of given.length > 1 ? sourceNames : given) {
    const source = volume[name]
    if (source === undefined) continue
    if (found) faults.forbidden(`${path}.${extraNames[name] ?? name}`, 'may not specify more than 1 volume type')
    else {
      ;(rules[name] as SourceRule<unknown>)(faults, `${path}.${name}`, source, { name: volume.name ?? '', anyImageReference })
      if (name === 'ephemeral' && podName && volume.name) ownClaimFaults(faults, `${path}.name`, volume.name, `${podName}-${volume.name}`)
    }
    found = true
  }
  if (!found) faults.required(path, 'must specify a volume type')
}

/** The claim of an ephemeral volume is named after the pod and the volume. */
function ownClaimFaults(faults: FieldErrors, path: string, volume: string, claim: string): void {
  if (isSubdomain(claim)) return
  for (const error of subdomainErrors(claim)) faults.invalid(path, volume, `PVC name "${claim}": ${error}`)
}

const modeMax = 0o777

function modeFaults(faults: FieldErrors, path: string, mode: number | undefined): void {
  if (mode !== undefined && (mode < 0 || mode > modeMax))
    faults.invalid(path, mode, 'must be a number between 0 and 0777 (octal), both inclusive')
}

function filesFaults(faults: FieldErrors, path: string, { defaultMode, items }: { defaultMode?: number; items?: KeyToPath[] }): void {
  modeFaults(faults, `${path}.defaultMode`, defaultMode)
  for (const [i, item] of (items ?? []).entries()) keyToPathFaults(faults, `${path}.items[${i}]`, item)
}

function keyToPathFaults(faults: FieldErrors, path: string, { key, path: file = '', mode }: KeyToPath): void {
  faults.text(`${path}.key`, key)
  faults.text(`${path}.path`, file)
  mustBeFreePath(faults, `${path}.path`, file)
  modeFaults(faults, `${path}.mode`, mode)
}

function fileOfApiFaults(faults: FieldErrors, path: string, file: DownwardAPIVolumeFile): void {
  faults.text(`${path}.path`, file.path)
  mustBeFreePath(faults, `${path}.path`, file.path ?? '')
  if (file.fieldRef) {
    fieldRefFaults(faults, `${path}.fieldRef`, file.fieldRef, volumeFields)
    if (file.resourceFieldRef) faults.invalid(path, 'resource', 'fieldRef and resourceFieldRef can not be specified simultaneously')
  } else if (file.resourceFieldRef) resourceRefFaults(faults, `${path}.resourceFieldRef`, file.resourceFieldRef, true)
  else faults.required(path, 'one of fieldRef and resourceFieldRef is required')
  modeFaults(faults, `${path}.mode`, file.mode)
}

function projectedFaults(faults: FieldErrors, path: string, { defaultMode, sources }: ProjectedVolumeSource): void {
  modeFaults(faults, `${path}.defaultMode`, defaultMode)
  const taken = new Set<string>()
  const take = (file: string | undefined, value: unknown) => {
    if (!file) return
    if (taken.has(file)) faults.invalid(path, value, 'conflicting duplicate paths')
    taken.add(file)
  }
  sources?.forEach((source, i) => projectionFaults(faults, path, `${path}.sources[${i}]`, source, take))
}

function projectionFaults(
  faults: FieldErrors,
  volumePath: string,
  path: string,
  source: VolumeProjection,
  take: (file: string | undefined, value: unknown) => void,
): void {
  let found = 0
  const keysFaults = (at: string, { name, items }: { name?: string; items?: KeyToPath[] }) => {
    found++
    faults.text(`${at}.name`, name)
    items?.forEach((item, i) => {
      keyToPathFaults(faults, `${at}.items[${i}]`, item)
      take(item.path, name)
    })
  }
  if (source.secret) keysFaults(`${path}.secret`, source.secret)
  if (source.configMap) keysFaults(`${path}.configMap`, source.configMap)
  if (source.downwardAPI) {
    found++
    for (const file of source.downwardAPI.items ?? []) {
      fileOfApiFaults(faults, `${path}.downwardAPI`, file)
      take(file.path, file.path)
    }
  }
  if (source.serviceAccountToken) {
    found++
    const { expirationSeconds = 0, path: file } = source.serviceAccountToken
    const at = `${path}.serviceAccountToken.expirationSeconds`
    if (expirationSeconds < tokenSecondsMin) faults.invalid(at, expirationSeconds, 'may not specify a duration less than 10 minutes')
    if (expirationSeconds > tokenSecondsMax) faults.invalid(at, expirationSeconds, 'may not specify a duration larger than 2^32 seconds')
    // The path of the whole volume, as upstream reports it.
    if (!file) faults.required(`${volumePath}.path`)
    else mustBeFreePath(faults, `${volumePath}.path`, file)
  }
  if (source.clusterTrustBundle) {
    found++
    trustBundleFaults(faults, `${path}.clusterTrustBundle`, source.clusterTrustBundle)
    take(source.clusterTrustBundle.path, source.clusterTrustBundle.path)
  }
  if (source.podCertificate) {
    found++
    validatePodCertificateProjection(faults, `${path}.podCertificate`, source.podCertificate, (file) => take(file, file))
  }
  if (found > 1) faults.forbidden(path, 'may not specify more than 1 volume type per source')
}

function trustBundleFaults(faults: FieldErrors, path: string, bundle: NonNullable<VolumeProjection['clusterTrustBundle']>): void {
  const { name, signerName, labelSelector, path: file } = bundle
  if (name !== undefined && signerName !== undefined) faults.invalid(path, bundle, 'only one of name and signerName may be used')
  else if (name !== undefined) {
    if (name === '') faults.required(`${path}.name`, 'must be a valid object name')
    else
      for (const error of subdomainErrors(name.slice(name.lastIndexOf(':') + 1)))
        faults.invalid(`${path}.name`, name, `not a valid clustertrustbundlename: ${error}`)
    if (labelSelector) faults.invalid(`${path}.labelSelector`, labelSelector, 'labelSelector must be unset if name is specified')
  } else if (signerName !== undefined) {
    signerNameFaults(faults, `${path}.signerName`, signerName)
    labelSelectorFaults(faults, `${path}.labelSelector`, labelSelector)
  } else faults.required(path, 'either name or signerName must be specified')
  faults.text(`${path}.path`, file)
  mustBeFreePath(faults, `${path}.path`, file ?? '')
}

function ephemeralFaults(faults: FieldErrors, path: string, { volumeClaimTemplate }: EphemeralVolumeSource): void {
  const at = `${path}.volumeClaimTemplate`
  if (!volumeClaimTemplate) return faults.required(at)
  templateMetadataFaults(faults, `${at}.metadata`, volumeClaimTemplate.metadata)
  claimSpecFaults(faults, `${at}.spec`, volumeClaimTemplate.spec ?? {})
}
