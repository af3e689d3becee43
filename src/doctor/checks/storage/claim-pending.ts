import { isPodActive } from '../../../api/pods/pod-state.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../findings/check.js'
import { lastResort } from '../../objects/kubectl.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { objectFindings, quoted } from '../../findings/conclusion.js'
import { inNamespace } from '../../objects/lookups.js'
import { claimProblem, reportedProblem, mounts } from './claim-problem.js'

/** Finds unbound PVCs. A PVC that waits for its first consumer, as its StorageClass requires, is healthy. */
export const claimPending: Check = {
  id: 'claim-pending',
  area: 'storage',
  title: 'PVCs that are Pending or Lost, and PersistentVolumes that have failed',
  explanation: {
    reads: 'PVCs, their events, PersistentVolumes, StorageClasses and pods.',
    manually: "Compare the PVC's class, size, access modes and volume mode with the available volumes and classes.",
    commands: ['kubectl describe pvc NAME -n NAMESPACE', 'kubectl get persistentvolumes,storageclasses'],
  },
  async run(cluster) {
    const claims = cluster.persistentVolumeClaims
    const pending = claims.filter(({ metadata, status }) => !metadata.deletionTimestamp && (status?.phase ?? 'Pending') === 'Pending')
    const volumes = await unlessFailed(cluster.list(resources.persistentVolumes))
    const classes = pending.length > 0 ? await unlessFailed(cluster.list(resources.storageClasses)) : []
    const problems = pending.flatMap((claim) => {
      const subject = subjectOf('PersistentVolumeClaim', claim)
      const users = inNamespace(cluster.known.pods, subject.namespace).filter((pod) => isPodActive(pod) && mounts(pod, claim))
      const problem = volumes && classes ? claimProblem(cluster, claim, users, volumes, classes) : reportedProblem(cluster, claim)
      const user = users[0] ? `, and ${cluster.ownerText(users[0])} waits for it` : ''
      const { creationTimestamp } = claim.metadata
      const since = `status.phase ${creationTimestamp ? `has been Pending since ${creationTimestamp}` : 'is Pending'}${user}`
      return problem ? [{ ...problem, subject, evidence: [problem.message ?? since] }] : []
    })
    const findings = [
      ...(volumes ?? []).filter(({ status }) => status?.phase === 'Failed').map(failedVolume),
      ...claims.filter(({ status }) => status?.phase === 'Lost').map(lostClaim),
      ...objectFindings(problems, (count) => `${count === 1 ? 'is' : 'are'} not bound`),
    ]
    return unlessUnknown(findings, { persistentVolumes: volumes, storageClasses: classes })
  },
}

function failedVolume(volume: PersistentVolume): Finding {
  const { reason, message } = volume.status ?? {}
  return {
    cause: `PersistentVolume ${volume.metadata.name} has failed: its storage could not be reclaimed`,
    message: quoted(message),
    about: [subjectOf('PersistentVolume', volume)],
    evidence: [[reason, message].filter(Boolean).join(': ') || 'status.phase is Failed'],
    remedy: 'Delete the underlying disk manually, then delete the PersistentVolume.',
    commands: lastResort(subjectOf('PersistentVolume', volume)),
  }
}

function lostClaim(claim: PersistentVolumeClaim): Finding {
  return {
    cause: `${subjectText(subjectOf('PersistentVolumeClaim', claim))} has lost its volume ${claim.spec?.volumeName}`,
    about: [subjectOf('PersistentVolumeClaim', claim)],
    evidence: ['status.phase is Lost: the PersistentVolume was deleted or bound to another PVC'],
    remedy: 'Restore the PersistentVolume from a backup, or delete and recreate the PVC. The data is no longer in the cluster.',
  }
}
