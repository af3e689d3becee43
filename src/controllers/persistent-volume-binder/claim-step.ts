/** Decides the next step for a PVC, without I/O. */
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { bindCompletedAnnotation, boundByControllerAnnotation, selectedNodeAnnotation } from '../../api/well-known.js'
import { inTreeProvisionerName } from '../host-path-provisioner/objects.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { isClassUnset, classOf, hasAnnotation, isVolumeBoundToClaim } from './binding.js'
import type { Provisioning } from './caches.js'
import { findBestMatchForClaim, checkVolumeSatisfyClaim } from './matching.js'

export interface EventMessage {
  readonly type: 'Normal' | 'Warning'
  readonly reason: string
  readonly message: string
}

export type ClaimStep =
  | { readonly do: 'bind'; readonly volume: PersistentVolume }
  /** The PVC stays Pending. */
  | { readonly do: 'wait'; readonly event?: EventMessage }
  | { readonly do: 'lose'; readonly event: EventMessage }
  | { readonly do: 'use-class'; readonly name: string }
  /** Annotates the PVC so that an external provisioner creates the PV. */
  | { readonly do: 'provision'; readonly provisioner: string }
  | { readonly do: 'fail'; readonly message: string }

export interface ClaimContext extends Provisioning {
  /** The PV in spec.volumeName, if it exists. */
  readonly named: PersistentVolume | undefined
  /** The unbound PVs of the PVC's class, and the PVs that are pre-bound to it. */
  readonly candidates: readonly PersistentVolume[]
  /** The PVC's StorageClass, if it exists. */
  readonly storageClass: StorageClass | undefined
  readonly defaultClass: StorageClass | undefined
  /** Names of pods that use the claim and have no node yet. */
  readonly unscheduledPods: readonly string[]
}

const warning = (reason: string, message: string): EventMessage => ({ type: 'Warning', reason, message })
const normal = (reason: string, message: string): EventMessage => ({ type: 'Normal', reason, message })

export function claimStep(claim: PersistentVolumeClaim, context: ClaimContext): ClaimStep {
  if (hasAnnotation(claim, bindCompletedAnnotation)) return boundStep(claim, context)
  return claim.spec?.volumeName ? namedStep(claim, context) : choosingStep(claim, context)
}

function choosingStep(claim: PersistentVolumeClaim, context: ClaimContext): ClaimStep {
  // Once the scheduler has selected a node, the PVC is handled as with Immediate binding.
  const waitsForPod = !hasAnnotation(claim, selectedNodeAnnotation) && context.storageClass?.volumeBindingMode === 'WaitForFirstConsumer'
  const volume = findBestMatchForClaim(claim, context.candidates, waitsForPod)
  if (volume) return { do: 'bind', volume }
  // Assign the default StorageClass retroactively (KEP-3333).
  if (isClassUnset(claim) && context.defaultClass) return { do: 'use-class', name: context.defaultClass.metadata.name ?? '' }
  if (waitsForPod) return { do: 'wait', event: waiting(context.unscheduledPods) }
  const className = classOf(claim)
  if (className !== '') return context.provisions ? provisioning(className, context) : { do: 'wait' }
  return { do: 'wait', event: normal('FailedBinding', 'no persistent volumes available for this claim and no storage class is set') }
}

function waiting(pods: readonly string[]): EventMessage {
  if (pods.length === 0) return normal('WaitForFirstConsumer', 'waiting for first consumer to be created before binding')
  return normal('WaitForPodScheduled', `waiting for pod${pods.length > 1 ? 's' : ''} ${pods.join(',')} to be scheduled`)
}

/** Maps in-tree provisioners to the CSI drivers that replaced them (KEP-625). */
export const migratedProvisioners: Readonly<Record<string, string>> = {
  'kubernetes.io/aws-ebs': 'ebs.csi.aws.com',
  'kubernetes.io/azure-disk': 'disk.csi.azure.com',
  'kubernetes.io/azure-file': 'file.csi.azure.com',
  'kubernetes.io/cinder': 'cinder.csi.openstack.org',
  'kubernetes.io/gce-pd': 'pd.csi.storage.gke.io',
  'kubernetes.io/portworx-volume': 'pxd.portworx.com',
  'kubernetes.io/vsphere-volume': 'csi.vsphere.vmware.com',
}

function provisioning(className: string, { storageClass, provisionsHostPaths }: ClaimContext): ClaimStep {
  const failed = (message: string): ClaimStep => ({ do: 'wait', event: warning('ProvisioningFailed', message) })
  if (!storageClass) return failed(`storageclass.storage.k8s.io "${className}" not found`)
  const { provisioner } = storageClass
  const driver = migratedProvisioners[provisioner]
  if (driver) return { do: 'provision', provisioner: driver }
  // The prefix kubernetes.io/ marks an in-tree provisioner.
  const isSupported = provisionsHostPaths && provisioner === inTreeProvisionerName
  if (provisioner.startsWith('kubernetes.io/') && !isSupported) return failed(`no volume plugin matched name: ${provisioner}`)
  return { do: 'provision', provisioner }
}

function namedStep(claim: PersistentVolumeClaim, { named }: ClaimContext): ClaimStep {
  if (!named) return { do: 'wait' }
  if (named.spec?.claimRef === undefined) {
    const why = checkVolumeSatisfyClaim(named, claim)
    if (why === undefined) return { do: 'bind', volume: named }
    return { do: 'wait', event: warning('VolumeMismatch', `Cannot bind to requested volume "${named.metadata.name}": ${why}`) }
  }
  if (isVolumeBoundToClaim(named, claim)) return { do: 'bind', volume: named }
  const message = `volume "${named.metadata.name}" already bound to a different claim.`
  if (!hasAnnotation(claim, boundByControllerAnnotation)) return { do: 'wait', event: warning('FailedBinding', message) }
  return { do: 'fail', message }
}

function boundStep(claim: PersistentVolumeClaim, { named }: ClaimContext): ClaimStep {
  const lose = (reason: string, message: string): ClaimStep => ({ do: 'lose', event: warning(reason, message) })
  if (!claim.spec?.volumeName) return lose('ClaimLost', 'Bound claim has lost reference to PersistentVolume. Data on the volume is lost!')
  if (!named) return lose('ClaimLost', 'Bound claim has lost its PersistentVolume. Data on the volume is lost!')
  const uid = named.spec?.claimRef?.uid
  if (named.spec?.claimRef === undefined || uid === claim.metadata.uid) return { do: 'bind', volume: named }
  return lose('ClaimMisbound', 'Two claims are bound to the same volume, this one is bound incorrectly')
}
