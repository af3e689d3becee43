/** Explains why no existing PersistentVolume matches a PVC, by applying the binder's rules one at a time. */
import { amountOf, compareAmounts } from '../../../api/resource-usage/amount.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../../api/types/core-v1.js'

/** Returns the phrase that follows "is not bound: ", or undefined if a volume matches. */
export function noVolumeText(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): string | undefined {
  const { accessModes = [], resources, selector, storageClassName: name, volumeMode = 'Filesystem' } = claim.spec ?? {}
  const size = resources?.requests?.storage
  const storageClass = name ? `of StorageClass ${name}` : 'without a StorageClass'
  const ofClass = volumes.filter(({ spec }) => (spec?.storageClassName ?? '') === (name ?? ''))
  if (ofClass.length === 0) return `there is no PersistentVolume ${storageClass}`
  const free = ofClass.filter(({ spec, status }) => isFor(spec?.claimRef, claim) && (status?.phase ?? 'Available') === 'Available')
  const [example] = free
  if (!example) return `no PersistentVolume ${storageClass} is available${releasedText(ofClass)}`
  const alike = free.filter(
    ({ spec }) => (spec?.volumeMode ?? 'Filesystem') === volumeMode && accessModes.every((mode) => spec?.accessModes?.includes(mode)),
  )
  if (alike.length === 0) {
    const { metadata, spec } = example
    const offered = `${metadata.name} has ${spec?.accessModes?.join(', ')} and ${spec?.volumeMode ?? 'Filesystem'}`
    return `no available PersistentVolume supports ${accessModes.join(', ')} with volumeMode ${volumeMode} (${offered})`
  }
  const matches = selector ? labelSelectorOf(selector).matches : () => true
  const selected = alike.filter(({ metadata }) => matches(metadata.labels))
  if (selected.length === 0) return `no available PersistentVolume matches the selector ${labelSelectorOf(selector).text}`
  const sizes = selected.map(({ spec }) => spec?.capacity?.storage)
  const largest = sizes.reduce((a, b) => (compareAmounts(amountOf(a), amountOf(b)) < 0 ? b : a))
  const holder = selected[sizes.indexOf(largest)]?.metadata.name
  return compareAmounts(amountOf(largest), amountOf(size)) < 0
    ? `the request is for ${size}, but the largest available PersistentVolume has ${largest} (${holder})`
    : undefined
}

type Reference = NonNullable<PersistentVolume['spec']>['claimRef']

export function isFor(reference: Reference, { metadata }: PersistentVolumeClaim): boolean {
  if (!reference) return true
  const isNamed = reference.name === metadata.name && reference.namespace === metadata.namespace
  return isNamed && (!reference.uid || reference.uid === metadata.uid)
}

/** Describes the mismatch between a PVC and the volume that it names. Returns undefined if they match. */
export function misfitText({ spec: claim }: PersistentVolumeClaim, { spec: volume }: PersistentVolume): string | undefined {
  const [asked, size] = [claim?.resources?.requests?.storage, volume?.capacity?.storage]
  if (compareAmounts(amountOf(size), amountOf(asked)) < 0) return `has ${size}, but the request is for ${asked}`
  const [named, own] = [claim?.storageClassName ?? '', volume?.storageClassName ?? '']
  if (named !== own) return `has StorageClass "${own}", but the request is for "${named}"`
  const missing = (claim?.accessModes ?? []).filter((mode) => !volume?.accessModes?.includes(mode))
  if (missing.length > 0) return `does not support ${missing.join(', ')}`
  const [mode, ownMode] = [claim?.volumeMode ?? 'Filesystem', volume?.volumeMode ?? 'Filesystem']
  return mode === ownMode ? undefined : `has volumeMode ${ownMode}, but the request is for ${mode}`
}

/** A Released volume keeps its data until an administrator reclaims it. */
function releasedText(volumes: readonly PersistentVolume[]): string {
  const released = volumes.find(({ status }) => status?.phase === 'Released')
  return released ? ` (${released.metadata.name} is still reserved for a deleted PVC)` : ''
}
