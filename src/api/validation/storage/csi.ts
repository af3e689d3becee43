/** CSIDrivers, CSINodes, CSIStorageCapacities and VolumeAttachments (storage.k8s.io/v1). */
import { groupBy, repeatedIndexes } from '../../lists.js'
import type { CSIDriver, CSINode, CSIStorageCapacity, TokenRequest, VolumeAttachment } from '../../types/storage-v1.js'
import { csiDriverNameFaults } from '../core/volume-sources.js'
import { inlineVolumeFaults } from '../core/persistent-volume.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeQualified, mustBeSubdomain, utf8Length } from '../names.js'
import { nonNegativeAmount } from '../resources.js'
import { labelSelectorFaults } from '../selectors.js'
import { labelAdvice, oldLabelWarnings } from '../warnings.js'

const fsGroupPolicies = new Set(['File', 'None', 'ReadWriteOnceWithFSType'])
const lifecycleModes = new Set(['Ephemeral', 'Persistent'])
const tokenSecondsMin = 600
const tokenSecondsMax = 2 ** 32
const nodeIdLengthMax = 256
const metadataBytesMax = 256 * 1024
const messageBytesMax = 1024

function driverFaults(faults: FieldErrors, { spec = {} }: CSIDriver): void {
  faults.optionalWord('spec.fsGroupPolicy', spec.fsGroupPolicy, fsGroupPolicies)
  tokensFaults(faults, 'spec.tokenRequests', spec.tokenRequests ?? [])
  for (const mode of spec.volumeLifecycleModes ?? [])
    if (!lifecycleModes.has(mode)) faults.notSupported('spec.volumeLifecycleModes', mode, lifecycleModes)
  if (spec.serviceAccountTokenInSecrets !== undefined && !spec.tokenRequests?.length)
    faults.invalid('spec.serviceAccountTokenInSecrets', spec.serviceAccountTokenInSecrets, 'is set but no tokenRequests are specified')
  const period = spec.nodeAllocatableUpdatePeriodSeconds
  if (period !== undefined && period < 10)
    faults.invalid('spec.nodeAllocatableUpdatePeriodSeconds', period, 'must be greater than or equal to 10 seconds')
}

function tokensFaults(faults: FieldErrors, path: string, requests: readonly TokenRequest[]): void {
  const seen = new Set<string>()
  for (const [i, { audience = '', expirationSeconds }] of requests.entries()) {
    const at = `${path}[${i}]`
    if (seen.has(audience)) {
      faults.duplicate(`${at}.audience`, audience)
      continue
    }
    seen.add(audience)
    if (expirationSeconds === undefined) continue
    if (expirationSeconds < tokenSecondsMin)
      faults.invalid(`${at}.expirationSeconds`, expirationSeconds, 'may not specify a duration less than 10 minutes')
    if (expirationSeconds > tokenSecondsMax)
      faults.invalid(`${at}.expirationSeconds`, expirationSeconds, 'may not specify a duration larger than 2^32 seconds')
  }
}

export const csiDriverRules: KindRules<CSIDriver> = {
  create: driverFaults,
  // Tokens that are passed in volume attributes can end up in logs (KEP-5538).
  warnings: ({ spec }, old) =>
    spec?.tokenRequests?.length &&
    spec.serviceAccountTokenInSecrets === undefined &&
    !(old && sameJson(spec.tokenRequests, old.spec?.tokenRequests))
      ? [
          'spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes',
        ]
      : [],
  update(faults, driver, old) {
    driverFaults(faults, driver)
    const [now, before] = [driver.spec, old.spec]
    // Upstream misspells the field in this error.
    if (now?.attachRequired !== before?.attachRequired) faults.invalid('spec.attachedRequired', now?.attachRequired ?? null, immutable)
    if (!sameJson(now?.volumeLifecycleModes, before?.volumeLifecycleModes))
      faults.invalid('spec.volumeLifecycleModes', now?.volumeLifecycleModes ?? null, immutable)
  },
}

type NodeDriver = CSINode['spec']['drivers'][number]

function nodeDriverFaults(faults: FieldErrors, path: string, driver: NodeDriver): void {
  const { name, nodeID = '', allocatable } = driver
  const topologyKeys = driver.topologyKeys ?? []
  csiDriverNameFaults(faults, `${path}.name`, name)
  if (nodeID === '') faults.required(`${path}.nodeID`)
  if (nodeID.length > nodeIdLengthMax) faults.invalid(`${path}.nodeID`, nodeID, `must be ${nodeIdLengthMax} characters or less`)
  faults.nonNegative(`${path}.allocatable.count`, allocatable?.count)
  const repeated = repeatedIndexes(topologyKeys)
  for (const [i, key] of topologyKeys.entries()) {
    if (key === '') faults.required(path)
    if (repeated.has(i)) faults.duplicate(path, key)
    mustBeQualified(faults, path, key)
  }
}

function csiNodeFaults(faults: FieldErrors, { spec }: CSINode): void {
  const seen = new Set<string>()
  for (const [i, driver] of (spec?.drivers ?? []).entries()) {
    nodeDriverFaults(faults, `spec.drivers[${i}]`, driver)
    if (seen.has(driver.name)) faults.duplicate(`spec.drivers[${i}].name`, driver.name)
    seen.add(driver.name)
  }
}

export const csiNodeRules: KindRules<CSINode> = {
  create: csiNodeFaults,
  update(faults, node, old) {
    csiNodeFaults(faults, node)
    // Drivers may be added and removed. In an existing driver, only `allocatable` may change.
    const fixed = ({ allocatable: _, ...rest }: NodeDriver) => rest
    const oldDrivers = groupBy(old.spec?.drivers, ({ name }) => name)
    for (const driver of node.spec?.drivers ?? []) {
      const before = oldDrivers.get(driver.name)?.[0]
      if (before && !sameJson(fixed(driver), fixed(before))) faults.invalid('spec.drivers', driver, immutable)
    }
  },
}

function capacityFaults(faults: FieldErrors, { storageClassName = '', nodeTopology, capacity }: CSIStorageCapacity): void {
  labelSelectorFaults(faults, 'nodeTopology', nodeTopology)
  mustBeSubdomain(faults, 'storageClassName', storageClassName)
  if (capacity !== undefined) nonNegativeAmount(faults, 'capacity', capacity)
}

export const csiStorageCapacityRules: KindRules<CSIStorageCapacity> = {
  create: capacityFaults,
  update(faults, one, old) {
    capacityFaults(faults, one)
    if (!sameJson(one.nodeTopology, old.nodeTopology)) faults.invalid('nodeTopology', one.nodeTopology ?? null, immutable)
    if (one.storageClassName !== old.storageClassName) faults.invalid('storageClassName', one.storageClassName, immutable)
  },
  warnings: ({ nodeTopology }) => [
    ...(nodeTopology?.matchExpressions ?? []).flatMap(({ key }, i) => oldLabelWarnings(`nodeTopology.matchExpressions[${i}].key`, key)),
    ...Object.keys(nodeTopology?.matchLabels ?? {}).flatMap((label) => labelAdvice(`nodeTopology.matchLabels.${label}`, label)),
  ],
}

function attachmentFaults(faults: FieldErrors, { spec, status }: VolumeAttachment): void {
  csiDriverNameFaults(faults, 'spec.attacher', spec?.attacher)
  const { persistentVolumeName, inlineVolumeSpec } = spec?.source ?? {}
  const path = 'spec.source'
  if (persistentVolumeName === undefined && inlineVolumeSpec === undefined)
    faults.required(path, 'must specify exactly one of inlineVolumeSpec and persistentVolumeName')
  else if (persistentVolumeName !== undefined && inlineVolumeSpec !== undefined)
    faults.forbidden(path, 'must specify exactly one of inlineVolumeSpec and persistentVolumeName')
  else if (persistentVolumeName === '') faults.required(`${path}.persistentVolumeName`, 'must specify non empty persistentVolumeName')
  if (persistentVolumeName !== undefined) mustBeSubdomain(faults, `${path}.persistentVolumeName`, persistentVolumeName)
  else if (inlineVolumeSpec) inlineVolumeFaults(faults, `${path}.inlineVolumeSpec`, inlineVolumeSpec)
  mustBeSubdomain(faults, 'spec.nodeName', spec?.nodeName ?? '')
  let bytes = 0
  for (const [key, value] of Object.entries(status?.attachmentMetadata ?? {})) bytes += utf8Length(key) + utf8Length(value)
  if (bytes > metadataBytesMax) faults.tooLong('status.attachmentMetadata', metadataBytesMax)
  for (const name of ['attachError', 'detachError'] as const) {
    if (utf8Length(status?.[name]?.message ?? '') > messageBytesMax) faults.tooLong(`status.${name}.message`, messageBytesMax)
    faults.nonNegative(`status.${name}.errorCode`, status?.[name]?.errorCode)
  }
}

function attachmentUpdate(faults: FieldErrors, attachment: VolumeAttachment, old: VolumeAttachment): void {
  attachmentFaults(faults, attachment)
  if (!sameJson(attachment.spec, old.spec)) faults.invalid('spec', attachment.spec, immutable)
}

export const volumeAttachmentRules: KindRules<VolumeAttachment> = {
  create: attachmentFaults,
  update: attachmentUpdate,
  status: attachmentUpdate,
}
