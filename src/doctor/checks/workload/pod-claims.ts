import { findCondition } from '../../../api/conditions.js'
import { podReferences } from '../../../api/pods/references.js'
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../../api/types/core-v1.js'
import type { StorageClass } from '../../../api/types/storage-v1.js'
import { noProvisioner } from '../../../api/well-known.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { inNamespace, named } from '../../objects/lookups.js'
import { waitsForConsumer } from '../storage/claim-problem.js'

export interface PodClaims {
  /** An unbound PVC that blocks scheduling. */
  readonly unbound?: Conclusion | undefined
  /** A claim that is bound once the pod has a node. */
  readonly boundLater?: Conclusion | undefined
  readonly volumes: readonly PersistentVolume[]
}

/** Returns the state of a pod's PVCs, as far as the PVCs, volumes and classes are known. */
export async function podClaims(cluster: Snapshot, pod: Pod): Promise<PodClaims> {
  const { namespace = '' } = pod.metadata
  const names = [...podReferences(pod).persistentVolumeClaims]
  if (names.length === 0) return { volumes: [] }
  const claims = cluster.known.persistentVolumeClaims
  const message = findCondition(pod, 'PodScheduled')?.message ?? ''
  const missing = names.find((name) => (claims ? !named(claims, name, namespace) : message.includes(`"${name}" not found`)))
  if (missing) return { unbound: await missingClaim(cluster, namespace, missing), volumes: [] }
  const volumes = await unlessFailed(cluster.list(resources.persistentVolumes))
  const classes = await unlessFailed(cluster.list(resources.storageClasses))
  const own = names.flatMap((name) => named(claims, name, namespace) ?? [])
  const open = own.filter(({ status }) => status?.phase !== 'Bound')
  const isLate = ({ spec }: PersistentVolumeClaim): boolean =>
    classes ? !spec?.volumeName && waitsForConsumer(named(classes, spec?.storageClassName)) : !message.includes('unbound immediate')
  const blocking = open.find((claim) => !isLate(claim))
  return {
    unbound: openClaim(classes, blocking),
    boundLater: openClaim(classes, open.find(isLate)),
    volumes: own.flatMap(({ spec }) => named(volumes, spec?.volumeName) ?? []),
  }
}

/** A quota that rejects a PVC leaves no trace in the cluster, so the advice names the quotas that apply. */
async function missingClaim(cluster: Snapshot, namespace: string, name: string): Promise<Conclusion> {
  const quotas = inNamespace(await unlessFailed(cluster.list(resources.resourceQuotas)), namespace)
  const notes = quotas.flatMap(({ metadata, status: { hard = {}, used = {} } = {} }) =>
    Object.keys(hard)
      .filter((key) => /(?:requests\.storage|persistentvolumeclaims)$/.test(key))
      .map((key) => `ResourceQuota ${metadata.name} may have rejected it (${key}: ${used[key] ?? 0} of ${hard[key]} used). `),
  )
  return {
    why: `its PersistentVolumeClaim ${namespace}/${name} does not exist`,
    remedy: `${notes.join('')}Create the PersistentVolumeClaim, or correct its name in the pod spec. List the existing PVCs.`,
    commands: [sh`kubectl get pvc -n ${namespace}`],
  }
}

function openClaim(classes: readonly StorageClass[] | undefined, claim: PersistentVolumeClaim | undefined): Conclusion | undefined {
  if (!claim) return undefined
  const { namespace, name } = claim.metadata
  const { provisioner = noProvisioner } = named(classes, claim.spec?.storageClassName) ?? {}
  return {
    why: `its PersistentVolumeClaim ${namespace}/${name} is not bound`,
    remedy:
      provisioner === noProvisioner || claim.spec?.volumeName
        ? 'Make sure that an Available PersistentVolume matches the PVC, and that kube-controller-manager is running to bind it.'
        : `Provisioner ${provisioner} has not created the volume yet. Make sure that its controller is running, and read its log.`,
    commands: [sh`kubectl describe pvc ${name} -n ${namespace}`],
    because: [subjectOf('PersistentVolumeClaim', claim)],
  }
}
