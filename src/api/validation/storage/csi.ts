/** CSIDrivers, CSINodes, CSIStorageCapacities and VolumeAttachments (storage.k8s.io/v1). */
import { groupBy, repeatedIndexes } from '../../lists.js'
import type { CSIDriver, CSINode, CSIStorageCapacity, TokenRequest, VolumeAttachment } from '../../types/storage-v1.js'
import { validateCsiDriverName } from '../core/volume-sources.js'
import { validateInlineVolume } from '../core/persistent-volume.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeQualified, mustBeSubdomain, utf8Length } from '../names.js'
import { nonNegativeAmount } from '../resources.js'
import { validateLabelSelector } from '../selectors.js'
import { labelAdvice, oldLabelWarnings } from '../warnings.js'

const fsGroupPolicies = new Set(['File', 'None', 'ReadWriteOnceWithFSType'])
const lifecycleModes = new Set(['Ephemeral', 'Persistent'])
const tokenSecondsMin = 600
const tokenSecondsMax = 2 ** 32
const nodeIdLengthMax = 256
const metadataBytesMax = 256 * 1024
const messageBytesMax = 1024

function validateDriver(errors: FieldErrors, { spec = {} }: CSIDriver): void {
  errors.optionalWord('spec.fsGroupPolicy', spec.fsGroupPolicy, fsGroupPolicies)
  validateTokens(errors, 'spec.tokenRequests', spec.tokenRequests ?? [])
  for (const mode of spec.volumeLifecycleModes ?? [])
    if (!lifecycleModes.has(mode)) errors.notSupported('spec.volumeLifecycleModes', mode, lifecycleModes)
  if (spec.serviceAccountTokenInSecrets !== undefined && !spec.tokenRequests?.length)
    errors.invalid('spec.serviceAccountTokenInSecrets', spec.serviceAccountTokenInSecrets, 'is set but no tokenRequests are specified')
  const period = spec.nodeAllocatableUpdatePeriodSeconds
  if (period !== undefined && period < 10)
    errors.invalid('spec.nodeAllocatableUpdatePeriodSeconds', period, 'must be greater than or equal to 10 seconds')
}

function validateTokens(errors: FieldErrors, path: string, requests: readonly TokenRequest[]): void {
  const seen = new Set<string>()
  for (const [i, { audience = '', expirationSeconds }] of requests.entries()) {
    const at = `${path}[${i}]`
    if (seen.has(audience)) {
      errors.duplicate(`${at}.audience`, audience)
      continue
    }
    seen.add(audience)
    if (expirationSeconds === undefined) continue
    if (expirationSeconds < tokenSecondsMin)
      errors.invalid(`${at}.expirationSeconds`, expirationSeconds, 'may not specify a duration less than 10 minutes')
    if (expirationSeconds > tokenSecondsMax)
      errors.invalid(`${at}.expirationSeconds`, expirationSeconds, 'may not specify a duration larger than 2^32 seconds')
  }
}

export const csiDriverRules: KindRules<CSIDriver> = {
  create: validateDriver,
  // Tokens that are passed in volume attributes can end up in logs (KEP-5538).
  warnings: ({ spec }, old) =>
    spec?.tokenRequests?.length &&
    spec.serviceAccountTokenInSecrets === undefined &&
    !(old && sameJson(spec.tokenRequests, old.spec?.tokenRequests))
      ? [
          'spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes',
        ]
      : [],
  update(errors, driver, old) {
    validateDriver(errors, driver)
    const [now, before] = [driver.spec, old.spec]
    if (now?.attachRequired !== before?.attachRequired) errors.invalid('spec.attachRequired', now?.attachRequired ?? null, immutable)
    if (!sameJson(now?.volumeLifecycleModes, before?.volumeLifecycleModes))
      errors.invalid('spec.volumeLifecycleModes', now?.volumeLifecycleModes ?? null, immutable)
  },
}

type NodeDriver = CSINode['spec']['drivers'][number]

function validateNodeDriver(errors: FieldErrors, path: string, driver: NodeDriver): void {
  const { name, nodeID = '', allocatable } = driver
  const topologyKeys = driver.topologyKeys ?? []
  validateCsiDriverName(errors, `${path}.name`, name)
  if (nodeID === '') errors.required(`${path}.nodeID`)
  if (nodeID.length > nodeIdLengthMax) errors.invalid(`${path}.nodeID`, nodeID, `must be ${nodeIdLengthMax} characters or less`)
  errors.nonNegative(`${path}.allocatable.count`, allocatable?.count)
  const repeated = repeatedIndexes(topologyKeys)
  for (const [i, key] of topologyKeys.entries()) {
    if (key === '') errors.required(path)
    if (repeated.has(i)) errors.duplicate(path, key)
    mustBeQualified(errors, path, key)
  }
}

function validateCsiNode(errors: FieldErrors, { spec }: CSINode): void {
  const seen = new Set<string>()
  for (const [i, driver] of (spec?.drivers ?? []).entries()) {
    validateNodeDriver(errors, `spec.drivers[${i}]`, driver)
    if (seen.has(driver.name)) errors.duplicate(`spec.drivers[${i}].name`, driver.name)
    seen.add(driver.name)
  }
}

export const csiNodeRules: KindRules<CSINode> = {
  create: validateCsiNode,
  update(errors, node, old) {
    validateCsiNode(errors, node)
    // Drivers may be added and removed. In an existing driver, only `allocatable` may change.
    const fixed = ({ allocatable: _, ...rest }: NodeDriver) => rest
    const oldDrivers = groupBy(old.spec?.drivers, ({ name }) => name)
    for (const driver of node.spec?.drivers ?? []) {
      const before = oldDrivers.get(driver.name)?.[0]
      if (before && !sameJson(fixed(driver), fixed(before))) errors.invalid('spec.drivers', driver, immutable)
    }
  },
}

function validateCapacity(errors: FieldErrors, { storageClassName = '', nodeTopology, capacity }: CSIStorageCapacity): void {
  validateLabelSelector(errors, 'nodeTopology', nodeTopology)
  if (storageClassName === '') errors.required('storageClassName')
  else mustBeSubdomain(errors, 'storageClassName', storageClassName)
  if (capacity !== undefined) nonNegativeAmount(errors, 'capacity', capacity)
}

export const csiStorageCapacityRules: KindRules<CSIStorageCapacity> = {
  create: validateCapacity,
  update(errors, one, old) {
    validateCapacity(errors, one)
    if (!sameJson(one.nodeTopology, old.nodeTopology)) errors.invalid('nodeTopology', one.nodeTopology ?? null, immutable)
    if (one.storageClassName !== old.storageClassName) errors.invalid('storageClassName', one.storageClassName, immutable)
  },
  warnings: ({ nodeTopology }) => [
    ...(nodeTopology?.matchExpressions ?? []).flatMap(({ key }, i) => oldLabelWarnings(`nodeTopology.matchExpressions[${i}].key`, key)),
    ...Object.keys(nodeTopology?.matchLabels ?? {}).flatMap((label) => labelAdvice(`nodeTopology.matchLabels.${label}`, label)),
  ],
}

function validateAttachment(errors: FieldErrors, { spec, status }: VolumeAttachment): void {
  validateCsiDriverName(errors, 'spec.attacher', spec?.attacher)
  const { persistentVolumeName, inlineVolumeSpec } = spec?.source ?? {}
  const path = 'spec.source'
  if (persistentVolumeName === undefined && inlineVolumeSpec === undefined)
    errors.required(path, 'must specify exactly one of inlineVolumeSpec and persistentVolumeName')
  else if (persistentVolumeName !== undefined && inlineVolumeSpec !== undefined)
    errors.forbidden(path, 'must specify exactly one of inlineVolumeSpec and persistentVolumeName')
  else if (persistentVolumeName === '') errors.required(`${path}.persistentVolumeName`, 'must specify non empty persistentVolumeName')
  if (persistentVolumeName !== undefined) mustBeSubdomain(errors, `${path}.persistentVolumeName`, persistentVolumeName)
  else if (inlineVolumeSpec) validateInlineVolume(errors, `${path}.inlineVolumeSpec`, inlineVolumeSpec)
  mustBeSubdomain(errors, 'spec.nodeName', spec?.nodeName ?? '')
  let bytes = 0
  for (const [key, value] of Object.entries(status?.attachmentMetadata ?? {})) bytes += utf8Length(key) + utf8Length(value)
  if (bytes > metadataBytesMax) errors.tooLong('status.attachmentMetadata', metadataBytesMax)
  for (const name of ['attachError', 'detachError'] as const) {
    if (utf8Length(status?.[name]?.message ?? '') > messageBytesMax) errors.tooLong(`status.${name}.message`, messageBytesMax)
    errors.nonNegative(`status.${name}.errorCode`, status?.[name]?.errorCode)
  }
}

function attachmentUpdate(errors: FieldErrors, attachment: VolumeAttachment, old: VolumeAttachment): void {
  validateAttachment(errors, attachment)
  if (!sameJson(attachment.spec, old.spec)) errors.invalid('spec', attachment.spec, immutable)
}

export const volumeAttachmentRules: KindRules<VolumeAttachment> = {
  create: validateAttachment,
  update: attachmentUpdate,
  status: attachmentUpdate,
}
