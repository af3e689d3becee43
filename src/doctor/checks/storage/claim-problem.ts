import type { PersistentVolume, PersistentVolumeClaim } from '../../../api/types/core-v1.js'
import type { StorageClass } from '../../../api/types/storage-v1.js'
import { sh } from '../../../base/shell-word.js'
import type { ClusterView } from '../../cluster-view.js'
import { subjectOf } from '../../subject.js'
import { msSince } from '../../age.js'
import { isFor, misfitText, noVolumeText } from './volume-fit.js'

/** Clouds make a disk within this time. */
const provisionMs = 3 * 60_000

export interface Storage {
  readonly volumes: readonly PersistentVolume[]
  readonly classes: readonly StorageClass[]
  /** "namespace/name" of the claims that pods want to use. */
  readonly used: ReadonlySet<string>
}

export interface Problem {
  readonly claim: PersistentVolumeClaim
  readonly why: string
  readonly remedy: string
  readonly said?: string | undefined
  readonly confidence?: 'likely'
}

const betaClass = 'volume.beta.kubernetes.io/storage-class'
const selectedNode = 'volume.kubernetes.io/selected-node'
const defaultClass = 'storageclass.kubernetes.io/is-default-class'
/** Says that volumes of the class are made by hand. */
const byHand = 'kubernetes.io/no-provisioner'

/** undefined: nothing is wrong, or not yet. */
export async function claimProblem(cluster: ClusterView, claim: PersistentVolumeClaim, storage: Storage): Promise<Problem | undefined> {
  const { volumes, classes, used } = storage
  const name = claim.spec?.storageClassName ?? claim.metadata.annotations?.[betaClass]
  if (claim.spec?.volumeName) return chosenVolumeProblem(claim, volumes)
  const storageClass = classes.find(({ metadata }) => metadata.name === name)
  if (name && !storageClass && !volumes.some(({ spec }) => spec?.storageClassName === name)) {
    const known = classes.map(({ metadata }) => metadata.name).join(', ')
    return {
      claim,
      why: `StorageClass ${name} does not exist`,
      remedy: known ? `Create the StorageClass, or use an existing one: ${known}.` : 'Create the StorageClass. The cluster has none.',
    }
  }
  const isLate = storageClass?.volumeBindingMode === 'WaitForFirstConsumer'
  if (isLate && !used.has(`${claim.metadata.namespace}/${claim.metadata.name}`)) return undefined
  if (!storageClass || storageClass.provisioner === byHand) {
    const why = noVolumeText(claim, volumes)
    if (!why) return undefined
    if (name !== undefined)
      return { claim, why, remedy: 'Create a PersistentVolume that matches the PVC, or specify a StorageClass with dynamic provisioning.' }
    // From v1.28 on the default class is filled in as soon as there is one.
    if (classes.some(({ metadata }) => metadata.annotations?.[defaultClass] === 'true')) return undefined
    return {
      claim,
      why: 'no StorageClass is specified, and the cluster has no default',
      remedy: sh`Set storageClassName, or mark a StorageClass as the default: kubectl annotate storageclass ${classes[0]?.metadata.name ?? 'NAME'} ${defaultClass}=true`,
    }
  }
  // Until a node is chosen, it is the pod that waits, and not for its claim.
  if (isLate && !claim.metadata.annotations?.[selectedNode]) return undefined
  return provisionerProblem(cluster, claim, storageClass)
}

function chosenVolumeProblem(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): Problem | undefined {
  const { volumeName } = claim.spec ?? {}
  const volume = volumes.find(({ metadata }) => metadata.name === volumeName)
  if (!volume) return { claim, why: `PersistentVolume ${volumeName} does not exist`, remedy: 'Correct volumeName, or create the volume.' }
  const { claimRef } = volume.spec ?? {}
  if (!isFor(claimRef, claim)) {
    const why = `PersistentVolume ${volumeName} is reserved for PVC ${claimRef?.namespace}/${claimRef?.name}`
    return {
      claim,
      why,
      remedy: sh`Choose another volume. If that PVC was deleted, remove claimRef from this volume: kubectl edit pv ${volumeName}`,
    }
  }
  const why = misfitText(claim, volume)
  return why ? { claim, why: `PersistentVolume ${volumeName} ${why}`, remedy: 'Change the PVC to match the volume.' } : undefined
}

async function provisionerProblem(
  cluster: ClusterView,
  claim: PersistentVolumeClaim,
  { metadata, provisioner }: StorageClass,
): Promise<Problem | undefined> {
  const said = (await cluster.eventsOf(subjectOf('PersistentVolumeClaim', claim))).find(
    ({ reason }) => reason === 'ProvisioningFailed',
  )?.message
  if (said)
    return {
      claim,
      why: `provisioner ${provisioner} failed to create a volume`,
      remedy: 'Fix the error that the provisioner reports. It retries automatically.',
      said,
    }
  if (msSince(cluster.nowMs, claim.metadata.creationTimestamp) < provisionMs) return undefined
  return {
    claim,
    why: `provisioner ${provisioner} of StorageClass ${metadata.name} is not responding`,
    remedy: 'Find the pods of the storage driver, and check their status and logs: kubectl get pods -A',
    confidence: 'likely',
  }
}
