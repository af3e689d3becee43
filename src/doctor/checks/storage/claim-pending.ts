import { podReferences } from '../../../api/pods/references.js'
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../check.js'
import { subjectOf, subjectText } from '../../subject.js'
import { grouped, isToRun } from '../../workloads.js'
import { msSince } from '../../age.js'
import { claimFault, type Fault } from './claim-fault.js'

/** Binding to a volume that is there takes no longer. */
const bindMs = 30_000
/** Claims without a volume. One that waits for its first pod, as its StorageClass wants it, is healthy. */
export const claimPending: Check = {
  id: 'claim-pending',
  area: 'storage',
  title: 'claims that get no volume, or have lost it; volumes that have failed',
  async run(cluster) {
    const [claims, volumes] = await Promise.all([cluster.list(resources.persistentVolumeClaims), cluster.list(resources.persistentVolumes)])
    const failed = volumes.filter(({ status }) => status?.phase === 'Failed').map(failedVolume)
    const lost = claims.filter(({ status }) => status?.phase === 'Lost').map(lostClaim)
    const pending = claims.filter(
      ({ metadata, status }) =>
        !metadata.deletionTimestamp &&
        (status?.phase ?? 'Pending') === 'Pending' &&
        msSince(cluster.nowMs, metadata.creationTimestamp) > bindMs,
    )
    if (pending.length === 0) return [...failed, ...lost]
    const [classes, pods] = await Promise.all([cluster.list(resources.storageClasses), cluster.list(resources.pods)])
    const storage = { volumes, classes, used: new Set(pods.filter(isToRun).flatMap(claimsOf)) }
    const faults = (await Promise.all(pending.map((claim) => claimFault(cluster, claim, storage)))).flatMap((fault) => fault ?? [])
    return [...failed, ...lost, ...grouped(faults, ({ why }) => why).map(findingOf)]
  },
}

const claimsOf = (pod: Pod) => [...podReferences(pod).persistentVolumeClaims].map((name) => `${pod.metadata.namespace}/${name}`)
function findingOf(faults: readonly [Fault, ...Fault[]]): Finding {
  const [{ claim, why, remedy, said, confidence }] = faults
  const { namespace, name } = claim.metadata
  const text =
    faults.length === 1 ? subjectText(subjectOf('PersistentVolumeClaim', claim)) : `${faults.length} claims (${namespace}/${name} ...)`
  return {
    cause: `${text} ${faults.length === 1 ? 'gets' : 'get'} no volume: ${why}`,
    about: faults.map((fault) => subjectOf('PersistentVolumeClaim', fault.claim)),
    evidence: [said ?? `status.phase is Pending since ${claim.metadata.creationTimestamp}`],
    remedy,
    ...(confidence ? { confidence } : {}),
  }
}

function failedVolume(volume: PersistentVolume): Finding {
  const { name } = volume.metadata
  const { reason, message } = volume.status ?? {}
  return {
    cause: `PersistentVolume ${name} has failed: what was on it could not be reclaimed`,
    about: [subjectOf('PersistentVolume', volume)],
    evidence: [[reason, message].filter(Boolean).join(': ') || 'status.phase is Failed'],
    remedy: sh`Remove the disk by hand, then the object: kubectl delete pv ${name}`,
  }
}

function lostClaim(claim: PersistentVolumeClaim): Finding {
  return {
    cause: `${subjectText(subjectOf('PersistentVolumeClaim', claim))} has lost its volume ${claim.spec?.volumeName}`,
    about: [subjectOf('PersistentVolumeClaim', claim)],
    evidence: ['status.phase is Lost: the PersistentVolume was deleted, or given to another claim'],
    remedy: 'Restore the PersistentVolume from a backup, or delete the claim and make it anew; its data is not in the cluster any more.',
  }
}
