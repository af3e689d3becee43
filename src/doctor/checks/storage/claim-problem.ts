/** Explains why a PVC is not bound. */
import { keyOf } from '../../../api/object.js'
import { podReferences } from '../../../api/pods/references.js'
import { amountOf, compareAmounts } from '../../../api/resource-usage/amount.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../../api/types/core-v1.js'
import type { StorageClass } from '../../../api/types/storage-v1.js'
import { betaStorageClassAnnotation, noProvisioner, selectedNodeAnnotation } from '../../../api/well-known.js'
import { sh } from '../../../base/shell-word.js'
import { isVolumeBoundToClaim } from '../../../controllers/persistent-volume-binder/binding.js'
import { ageMs } from '../../objects/age.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { remedyFor } from '../application/logged-kind.js'
import { type Conclusion, quoted } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'

/** Objects that are applied together arrive within this time. */
const applyMs = 10_000
/** A provisioner has retried a passing error within this time. */
const retryMs = 30_000
/** Cloud providers provision a disk within this time. */
const provisionMs = 3 * 60_000
const defaultClass = 'storageclass.kubernetes.io/is-default-class'

export const waitsForConsumer = (of: StorageClass | undefined): boolean => of?.volumeBindingMode === 'WaitForFirstConsumer'

/** Returns undefined if the PVC has no problem, or if it is too early to know. `users` are the pods that use it. */
export function claimProblem(
  cluster: Snapshot,
  claim: PersistentVolumeClaim,
  users: readonly Pod[],
  volumes: readonly PersistentVolume[],
  classes: readonly StorageClass[],
): Conclusion | undefined {
  const { volumeName, storageClassName: name = claim.metadata.annotations?.[betaStorageClassAnnotation] } = claim.spec ?? {}
  const storageClass = named(classes, name)
  if (name && !volumeName && !storageClass && !volumes.some(({ spec }) => spec?.storageClassName === name)) {
    const known = classes.map(({ metadata }) => metadata.name).join(', ')
    const remedy = known ? `Create the StorageClass, or use an existing one: ${known}.` : 'Create the StorageClass. The cluster has none.'
    return { why: `StorageClass ${name} does not exist`, remedy }
  }
  if (ageMs(cluster.nowMs, claim) <= applyMs) return undefined
  if (volumeName) return chosenVolumeProblem(claim, named(volumes, volumeName))
  const isLate = waitsForConsumer(storageClass)
  if (isLate && users.length === 0) return undefined
  // The scheduler selects a node for the claim, or reserves a volume, before it assigns the pod.
  const lacksNode = isLate && !claim.metadata.annotations?.[selectedNodeAnnotation]
  if (lacksNode && users.some(({ spec }) => spec?.nodeName) && !volumes.some((volume) => isVolumeBoundToClaim(volume, claim)))
    return {
      why: `its pod sets nodeName, which bypasses the scheduler that StorageClass ${name} (WaitForFirstConsumer) waits for`,
      remedy: 'Replace nodeName with a nodeSelector for the label kubernetes.io/hostname.',
    }
  if (!storageClass || storageClass.provisioner === noProvisioner) {
    const why = noVolumeText(claim, volumes)
    return why ? (nearVolumeProblem(claim, volumes) ?? unprovisioned(why, name, classes)) : undefined
  }
  // Until a node is selected, the pod is waiting for the scheduler and not for its PVC.
  if (lacksNode) return undefined
  const failure = failedProvisioning(cluster, claim, `provisioner ${storageClass.provisioner}`)
  if (failure || ageMs(cluster.nowMs, claim) < provisionMs) return failure
  return silentProvisioner(`provisioner ${storageClass.provisioner} of StorageClass ${name}`)
}

/** Returns the problem in the events of a PVC, which needs no knowledge of volumes or classes. */
export function reportedProblem(cluster: Snapshot, claim: PersistentVolumeClaim): Conclusion | undefined {
  const messages = cluster.eventsOf(subjectOf('PersistentVolumeClaim', claim)).map(({ message = '' }) => message)
  const stated = (pattern: RegExp): string | undefined => messages.map((message) => pattern.exec(message)?.[1]).find(Boolean)
  const missingClass = stated(/^storageclass\S* "([^"]+)" not found/)
  const commands = ['kubectl get storageclasses,persistentvolumes']
  if (missingClass)
    return { why: `StorageClass ${missingClass} does not exist`, remedy: 'Create the StorageClass, or use an existing one.', commands }
  const failure = failedProvisioning(cluster, claim, 'Kubernetes')
  if (failure || ageMs(cluster.nowMs, claim) <= retryMs) return failure
  if (stated(/(no storage class is set)/))
    return {
      why: 'no PersistentVolume matches it, and no StorageClass is set',
      remedy: 'Set storageClassName, mark a StorageClass as the default, or create a matching PersistentVolume.',
      commands,
    }
  const provisioner = stated(/external provisioner ["']([^"']+)["']/)
  return provisioner && ageMs(cluster.nowMs, claim) >= provisionMs ? silentProvisioner(`provisioner ${provisioner}`) : undefined
}

function silentProvisioner(provisioner: string): Conclusion {
  return {
    why: `${provisioner} is not responding`,
    remedy: 'Find the pods of the storage driver, and check their status and logs. If there are none, install the driver.',
    commands: ['kubectl get pods -A'],
    confidence: 'likely',
    symptom: 'status',
  }
}

function failedProvisioning(cluster: Snapshot, claim: PersistentVolumeClaim, actor: string): Conclusion | undefined {
  const event = cluster.eventsOf(subjectOf('PersistentVolumeClaim', claim)).find(({ reason }) => reason === 'ProvisioningFailed')
  if (!event || ageMs(cluster.nowMs, claim) <= retryMs) return undefined
  const remedy = remedyFor(event.message) ?? 'Fix the error that the provisioner reports. It retries automatically.'
  return { why: `${actor} failed to create a volume`, message: quoted(event.message), remedy }
}

/** Returns the advice for a PVC that no volume matches and that no provisioner serves. */
function unprovisioned(why: string, className: string | undefined, classes: readonly StorageClass[]): Conclusion | undefined {
  const remedy = 'Create a PersistentVolume that matches the PVC, or recreate the PVC with a StorageClass that has dynamic provisioning.'
  if (className === '') return { why, remedy: `Its storageClassName is "", which turns off the default StorageClass. ${remedy}` }
  if (className) return { why, remedy }
  // From v1.28 on, the default class is filled in as soon as there is one, so report nothing.
  if (classes.some(({ metadata }) => metadata.annotations?.[defaultClass] === 'true')) return undefined
  const first = classes[0]?.metadata.name
  return {
    why: 'no StorageClass is specified, and the cluster has no default',
    remedy: `Set storageClassName, or mark a StorageClass as the default. No existing volume fits, because ${why}.`,
    commands: first ? [sh`kubectl annotate storageclass.storage.k8s.io ${first} ${defaultClass}=true --overwrite`] : [],
  }
}

function chosenVolumeProblem(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): Conclusion | undefined {
  const name = claim.spec?.volumeName
  if (!volume) return { why: `PersistentVolume ${name} does not exist`, remedy: 'Correct volumeName, or create the volume.' }
  if (isRetained(volume)) return releasedProblem(claim, volume)
  if (isFreeFor(volume, claim)) return misfitProblem(claim, volume)
  return {
    why: `PersistentVolume ${name} is reserved for PVC ${holderOf(volume)}`,
    remedy: 'Choose another volume. If that PVC was deleted, remove claimRef from this volume.',
    commands: [sh`kubectl edit pv ${name}`],
  }
}

const isRetained = ({ spec, status }: PersistentVolume): boolean =>
  status?.phase === 'Released' && spec?.persistentVolumeReclaimPolicy === 'Retain'

/** Finds a volume that would fit if it were not Released, or if it had the PVC's class. */
function nearVolumeProblem(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): Conclusion | undefined {
  const storageClassName = claim.spec?.storageClassName ?? ''
  const selector = labelSelectorOf(claim.spec?.selector ?? {})
  const selected = volumes.filter(({ metadata }) => selector.matches(metadata.labels))
  // Never offer the data of another PVC.
  const own = selected.find((volume) => isRetained(volume) && holderOf(volume) === keyOf(claim) && !misfitText(claim, volume))
  if (own) return releasedProblem(claim, own)
  const available = selected.filter((volume) => volume.status?.phase === 'Available' && isFreeFor(volume, claim))
  const ofOtherClass = available.find((volume) => !misfitText(claim, { ...volume, spec: { ...volume.spec, storageClassName } }))
  const misfit = ofOtherClass && misfitProblem(claim, ofOtherClass)
  return misfit && { ...misfit, remedy: `No other volume fits, because ${noVolumeText(claim, volumes)}. ${misfit.remedy}` }
}

function releasedProblem(claim: PersistentVolumeClaim, { metadata, spec }: PersistentVolume): Conclusion {
  const { namespace, name } = claim.metadata
  const patch = JSON.stringify({ spec: { claimRef: { namespace, name, uid: null, resourceVersion: null } } })
  return {
    why: `PersistentVolume ${metadata.name} is Released: its claimRef still has the UID of the deleted PVC ${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`,
    remedy: 'Reserve the volume and the data on it for this PVC.',
    commands: [sh`kubectl patch pv ${metadata.name} --type=merge -p ${patch}`],
  }
}

function misfitProblem(claim: PersistentVolumeClaim, volume: PersistentVolume): Conclusion | undefined {
  const misfit = misfitText(claim, volume)
  if (!misfit) return undefined
  const { name } = volume.metadata
  const { storageClassName = '', accessModes = [], volumeMode = 'Filesystem', capacity } = volume.spec ?? {}
  const fields = `storageClassName "${storageClassName}", accessModes ${accessModes.join(' or ')}, volumeMode ${volumeMode} and at most ${capacity?.storage}`
  const note = storageClassName === '' && claim.spec?.storageClassName ? ' A PVC that omits storageClassName gets the default class.' : ''
  return { why: `PersistentVolume ${name} ${misfit}`, remedy: `Recreate the PVC with ${fields}.${note}` }
}

/** Returns the phrase that follows "is not bound: ", or undefined if a volume matches. */
function noVolumeText(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): string | undefined {
  const { accessModes = [], resources, selector, storageClassName: name, volumeMode = 'Filesystem' } = claim.spec ?? {}
  const size = resources?.requests?.storage
  const storageClass = name ? `of StorageClass ${name}` : 'without a StorageClass'
  const ofClass = volumes.filter(({ spec }) => (spec?.storageClassName ?? '') === (name ?? ''))
  if (ofClass.length === 0) return `there is no PersistentVolume ${storageClass}`
  const free = ofClass.filter((volume) => isFreeFor(volume, claim) && (volume.status?.phase ?? 'Available') === 'Available')
  const [example] = free
  if (!example) return `no PersistentVolume ${storageClass} is available${takenText(claim, ofClass)}`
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

const isFreeFor = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  !volume.spec?.claimRef || isVolumeBoundToClaim(volume, claim)

/** Returns the "namespace/name" of the PVC in a volume's claimRef. */
const holderOf = ({ spec }: PersistentVolume): string => `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`

/** Describes the mismatch between a PVC and the volume that it names. Returns undefined if they match. */
function misfitText({ spec: claim }: PersistentVolumeClaim, { spec: volume }: PersistentVolume): string | undefined {
  const [asked, size] = [claim?.resources?.requests?.storage, volume?.capacity?.storage]
  if (compareAmounts(amountOf(size), amountOf(asked)) < 0) return `has ${size}, but the request is for ${asked}`
  const [wanted, own] = [claim?.storageClassName ?? '', volume?.storageClassName ?? '']
  if (wanted !== own) return `has StorageClass "${own}", but the request is for "${wanted}"`
  const missing = (claim?.accessModes ?? []).filter((mode) => !volume?.accessModes?.includes(mode))
  if (missing.length > 0) return `does not support ${missing.join(', ')}`
  const [mode, ownMode] = [claim?.volumeMode ?? 'Filesystem', volume?.volumeMode ?? 'Filesystem']
  return mode === ownMode ? undefined : `has volumeMode ${ownMode}, but the request is for ${mode}`
}

/** Names the holder of a volume that would fit. A Released volume keeps its data until an administrator reclaims it. */
function takenText(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): string {
  const released = volumes.find(({ status }) => status?.phase === 'Released')
  if (released) return ` (${released.metadata.name} is still reserved for a deleted PVC)`
  const held = volumes.filter((volume) => !isFreeFor(volume, claim))
  const taken = held.find((volume) => !misfitText(claim, volume)) ?? held[0]
  return taken ? ` (${taken.metadata.name} is bound to PVC ${holderOf(taken)})` : ''
}

/** Returns whether a pod in the namespace of the PVC has it as a volume. */
export const mounts = (pod: Pod, { metadata }: PersistentVolumeClaim): boolean =>
  podReferences(pod).persistentVolumeClaims.has(metadata.name ?? '')
