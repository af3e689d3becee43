/** Pods in the phase Failed. A controller replaces or reports its own, but nothing does that for a pod without one. */
import { controllerOf } from '../../../api/owner.js'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { msSince } from '../../objects/age.js'
import type { Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { exitMessage, shownLines } from '../../logs/log-lines.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { specSubject, subjectOf, subjectText } from '../../objects/subject.js'
import { statusesOf } from '../../objects/workloads.js'
import { quoted } from '../../findings/conclusion.js'
import { servicesBlamed } from './failed-calls.js'
import { withLoggedKind } from './logged-kind.js'

/** The end of a pod is news for this long. */
export const recentMs = 60 * 60_000

/** Returns the last time in a pod's status. */
export function endedAt({ metadata, status }: Pod): string {
  const transitions = (status?.conditions ?? []).flatMap(({ lastTransitionTime }) => lastTransitionTime ?? [])
  return [status?.startTime ?? metadata.creationTimestamp ?? '', ...transitions].sort().at(-1) ?? ''
}

/** Returns whether the pod has failed recently, or was meant to keep running and has no controller to replace it. */
export function isCurrentFailure(pod: Pod, nowMs: number): boolean {
  if (pod.status?.phase !== 'Failed' || pod.metadata.deletionTimestamp) return false
  return msSince(nowMs, endedAt(pod)) <= recentMs || (!controllerOf(pod) && pod.spec?.restartPolicy === 'Always')
}

/** Reports the failed pods without a controller. It skips interactive ones, because a shell exits with the code of its last command. */
export function failedPods(cluster: Snapshot): Promise<readonly Finding[]> {
  const isInteractive = ({ spec }: Pod): boolean => spec?.containers.some(({ stdin }) => stdin) ?? false
  const failed = cluster.pods.filter((pod) => isCurrentFailure(pod, cluster.nowMs) && !controllerOf(pod) && !isInteractive(pod))
  return Promise.all(failed.map((pod) => findingOf(cluster, pod)))
}

async function findingOf(cluster: Snapshot, pod: Pod): Promise<Finding> {
  const subject = subjectOf('Pod', pod)
  const container = statusesOf(pod).find(({ state }) => state?.terminated?.exitCode)
  const { exitCode, reason = 'Error' } = container?.state?.terminated ?? {}
  const exit = container ? `: container ${container.name} exited with code ${exitCode} (${reason})` : ''
  const log = container && (await cluster.logOf(pod, container.name))
  const lines = log?.lines ?? []
  const advice = {
    remedy: 'No controller replaces this pod. Fix the error and create it again, or delete it if you no longer need it.',
    commands: [kubectlOn('describe', subject)],
  }
  return {
    cause: `${subjectText(subject)} has failed${exit}`,
    message: quoted(pod.status?.message) ?? exitMessage(lines),
    about: [subject],
    because: [specSubject(subject), ...(log ? servicesBlamed(cluster, pod, log.parsedLines()) : [])],
    evidence: [`its status last changed ${humanDuration(msSince(cluster.nowMs, endedAt(pod)))} ago`, ...shownLines(lines)],
    ...withLoggedKind(
      advice,
      pod,
      initAndRegularContainers(pod.spec).find(({ name }) => name === container?.name),
      lines,
    ),
    confidence: 'likely',
    symptom: 'status',
    isFallback: true,
  }
}
