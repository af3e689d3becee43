/** Validates the volume sources that pods and PersistentVolumes share (core/v1). */
import type {
  AWSElasticBlockStoreVolumeSource,
  AzureDiskVolumeSource,
  FCVolumeSource,
  FlockerVolumeSource,
  GCEPersistentDiskVolumeSource,
  HostPathVolumeSource,
  NFSVolumeSource,
  QuobyteVolumeSource,
} from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { subdomainErrors } from '../name-errors.js'
import { isSubdomain, mustBeLabel, mustNotStepBack } from '../names.js'

/** Validates one volume source. `path` is the path of its field. */
export type SourceRule<T> = (errors: FieldErrors, path: string, source: T, of: SourceOwner) => void

export interface SourceOwner {
  /** The name of the volume. */
  readonly name: string
  /** Allows an image volume without a reference. */
  readonly anyImageReference?: boolean
}

const hostPathTypes = new Set(['', 'BlockDevice', 'CharDevice', 'Directory', 'DirectoryOrCreate', 'File', 'FileOrCreate', 'Socket'])
const cachingModes = new Set(['None', 'ReadOnly', 'ReadWrite'])
const diskKinds = new Set(['Dedicated', 'Managed', 'Shared'])
const managedDisk = '/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}'
const blobDisk = 'https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd'
const iqn = /iqn\.\d{4}-\d{2}\.([A-Za-z0-9.-]+)(:[^,;*&$|\s]+)$/
const eui = /^eui.[0-9A-Za-z]{16}$/
const naa = /^naa.[0-9A-Za-z]{32}$/
const iscsiNameLengthMax = 64

export function validateHostPath(errors: FieldErrors, path: string, { path: file, type }: HostPathVolumeSource): void {
  if (!file) return errors.required(`${path}.path`)
  mustNotStepBack(errors, `${path}.path`, file)
  errors.optionalWord(`${path}.type`, type, hostPathTypes)
}

export function validateGcePersistentDisk(errors: FieldErrors, path: string, { pdName, partition }: GCEPersistentDiskVolumeSource): void {
  // Upstream spells this path without the provider.
  const at = path.replace(/gcePersistentDisk$/, 'persistentDisk')
  errors.text(`${at}.pdName`, pdName)
  validatePartition(errors, `${at}.partition`, partition)
}

export function validateAwsElasticBlockStore(errors: FieldErrors, path: string, source: AWSElasticBlockStoreVolumeSource): void {
  errors.text(`${path}.volumeID`, source.volumeID)
  validatePartition(errors, `${path}.partition`, source.partition)
}

/** 0 is valid and means the whole disk, although the message does not mention it. */
function validatePartition(errors: FieldErrors, path: string, partition: number | undefined): void {
  if (partition !== undefined && (partition < 0 || partition > 255)) errors.invalid(path, partition, 'must be between 1 and 255, inclusive')
}

export function validateNfs(errors: FieldErrors, path: string, { server, path: folder = '' }: NFSVolumeSource): void {
  errors.text(`${path}.server`, server)
  errors.text(`${path}.path`, folder)
  if (!folder.startsWith('/')) errors.invalid(`${path}.path`, folder, 'must be an absolute path')
}

export function validateQuobyte(errors: FieldErrors, path: string, { registry, tenant, volume }: QuobyteVolumeSource): void {
  const detail = 'must be a host:port pair or multiple pairs separated by commas'
  if (!registry) errors.required(`${path}.registry`, detail)
  else if ((tenant?.length ?? 0) >= 65) errors.required(`${path}.tenant`, 'must be a UUID and may not exceed a length of 64 characters')
  else if (registry.split(',').some((pair) => !/^(?:[^:[\]]*|\[[^\]]*\]):[^:]*$/.test(pair)))
    errors.invalid(`${path}.registry`, registry, detail)
  errors.text(`${path}.volume`, volume)
}

export function validateFlocker(errors: FieldErrors, path: string, { datasetName = '', datasetUUID = '' }: FlockerVolumeSource): void {
  if (!datasetName && !datasetUUID) errors.required(path, 'one of datasetName and datasetUUID is required')
  if (datasetName && datasetUUID) errors.invalid(path, 'resource', 'datasetName and datasetUUID can not be specified simultaneously')
  if (datasetName.includes('/')) errors.invalid(`${path}.datasetName`, datasetName, "must not contain '/'")
}

export function validateFc(errors: FieldErrors, path: string, { targetWWNs = [], wwids = [], lun }: FCVolumeSource): void {
  const at = `${path}.targetWWNs`
  if (targetWWNs.length === 0 && wwids.length === 0) errors.required(at, 'must specify either targetWWNs or wwids, but not both')
  if (targetWWNs.length > 0 && wwids.length > 0) errors.invalid(at, targetWWNs, 'targetWWNs and wwids can not be specified simultaneously')
  if (targetWWNs.length === 0) return
  if (lun === undefined) errors.required(`${path}.lun`, 'lun is required if targetWWNs is specified')
  else errors.between(`${path}.lun`, lun, 0, 255)
}

interface Iscsi {
  readonly targetPortal?: string
  readonly iqn?: string
  readonly lun?: number
  readonly chapAuthDiscovery?: boolean
  readonly chapAuthSession?: boolean
  readonly secretRef?: { readonly name?: string }
  readonly initiatorName?: string
}

export function validateIscsi(errors: FieldErrors, path: string, source: Iscsi): void {
  const { targetPortal = '', iqn: name = '', initiatorName, secretRef } = source
  errors.text(`${path}.targetPortal`, targetPortal)
  if (name === '') errors.required(`${path}.iqn`)
  else if (!isIscsiName(name)) errors.invalid(`${path}.iqn`, name, 'must be valid format starting with iqn, eui, or naa')
  errors.between(`${path}.lun`, source.lun, 0, 255)
  if ((source.chapAuthDiscovery || source.chapAuthSession) && !secretRef) errors.required(`${path}.secretRef`)
  if (initiatorName === undefined) return
  if (!isIscsiName(initiatorName)) errors.invalid(`${path}.initiatorname`, initiatorName, 'must be valid format')
}

/** With an initiator name, the volume's name and the portal form the name of an iSCSI interface. */
export function validateIscsiInterface(
  errors: FieldErrors,
  path: string,
  { initiatorName, targetPortal = '' }: Iscsi,
  volume: string,
): void {
  if (initiatorName !== undefined && `${volume}:${targetPortal}`.length > iscsiNameLengthMax)
    errors.invalid(
      path,
      volume,
      'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.',
    )
}

const isIscsiName = (name: string) => (name.startsWith('iqn') && iqn.test(name)) || eui.test(name) || naa.test(name)

export function validateAzureDisk(errors: FieldErrors, path: string, source: AzureDiskVolumeSource): void {
  const { diskURI = '', kind } = source
  errors.text(`${path}.diskName`, source.diskName)
  errors.text(`${path}.diskURI`, diskURI)
  errors.optionalWord(`${path}.cachingMode`, source.cachingMode, cachingModes)
  errors.optionalWord(`${path}.kind`, kind, diskKinds)
  if (kind === undefined) return
  const known = kind === 'Managed' ? managedDisk : blobDisk
  if (!diskURI.startsWith(known.slice(0, known.indexOf('{')))) errors.notSupported(`${path}.diskURI`, diskURI, [known])
}

/** Returns a rule that requires the given fields to be non-empty. */
export function requiredFields<T extends object>(...members: readonly (keyof T & string)[]): SourceRule<T> {
  return (errors, path, source) => {
    for (const member of members) {
      const value = source[member] as unknown
      if (!value || (Array.isArray(value) && value.length === 0)) errors.required(`${path}.${member}`)
    }
  }
}

export function secretNamed(
  errors: FieldErrors,
  path: string,
  ref: { name?: string; namespace?: string } | undefined,
  withNamespace = false,
): void {
  if (!ref) return
  errors.text(`${path}.name`, ref.name)
  if (withNamespace) errors.text(`${path}.namespace`, ref.namespace)
}

export function validateFlexOptions(
  errors: FieldErrors,
  path: string,
  source: { driver?: string; options?: Record<string, string> },
): void {
  errors.text(`${path}.driver`, source.driver)
  for (const key of Object.keys(source.options ?? {})) {
    const domain = `.${(key.includes('/') ? key.slice(0, key.indexOf('/')) : key).toLowerCase()}`
    if (domain.endsWith('.kubernetes.io') || domain.endsWith('.k8s.io'))
      errors.invalid(`${path}.options[${key}]`, key, 'kubernetes.io and k8s.io namespaces are reserved')
  }
}

export function validateStorageOs(errors: FieldErrors, path: string, source: { volumeName?: string; volumeNamespace?: string }): void {
  if (!source.volumeName) errors.required(`${path}.volumeName`)
  else mustBeLabel(errors, `${path}.volumeName`, source.volumeName)
  if (source.volumeNamespace) mustBeLabel(errors, `${path}.volumeNamespace`, source.volumeNamespace)
}

export function validateCsiDriverName(errors: FieldErrors, path: string, name: string | undefined): void {
  if (!name) return errors.required(path)
  if (name.length > 63) errors.tooLong(path, 63)
  for (const error of isSubdomain(name.toLowerCase()) ? [] : subdomainErrors(name.toLowerCase())) errors.invalid(path, name, error)
}
