import { findCondition, isReady } from '../../../api/conditions.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { type Symptom, suspectsOf } from '../../changes/suspects.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView, TimedLine } from '../../cluster-view.js'
import { missingInApi } from '../../context/error-kinds.js'
import { logQuote } from '../../evidence.js'
import { errorLine, isFailureLine, isTroubleLine } from '../../log-lines.js'
import { subjectOf, subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { podsText, workloadOf } from '../../workloads.js'
import { servicesWithPods } from '../network/services.js'
import { specSubject } from './pod-spec.js'
import { servicesBlamed } from './services-blamed.js'
import { currentLines, type WorkloadLog, workloadLogs } from './workload-logs.js'

const recentLines = 10
const historyLines = 500
const errorsMin = 3
/** A client retries for a moment when its server restarts. */
const lastingMs = 5_000
/** A controller that lacks a kind can retry this rarely. */
const retryMs = 15 * 60_000
/** An application that has logged errors for longer than this seems to live with them. */
const newMs = 60 * 60_000
/** Errors that were logged for this long before a change did not come from the change. */
const chronicMs = 60_000
/** A server's readiness is recorded in whole seconds, and takes a moment to reach its clients. */
const spreadMs = 2_000

/** Many healthy applications log errors, so they count only if they are new and continue, or name something that does not exist. */
export const loggedFailures: Check = {
  id: 'logged-failures',
  area: 'application',
  title: 'ready pods that have begun to log errors, or log errors about a missing kind or object',
  explanation: {
    reads: 'Pods, their logs, and the revisions and managedFields of the objects in their namespace.',
    manually: 'Compare the time of the first error with the times of the latest changes.',
    commands: ['kubectl logs POD -n NAMESPACE --timestamps', 'kubectl rollout history deployment NAME -n NAMESPACE'],
  },
  async run(cluster) {
    // The add-ons log errors whenever a control plane node restarts, and have checks of their own.
    const ready = (await workloadLogs(cluster)).filter((each) => each.isReady && each.pods[0].metadata.namespace !== 'kube-system')
    const findings = ready.flatMap((workload) =>
      workload.logs.map((log, at) => findingsOf(cluster, workload, at, currentLines({ ...workload, logs: [log] }, recentLines))),
    )
    return (await Promise.all(findings)).flat()
  },
}

async function findingsOf(cluster: ClusterView, { pods }: WorkloadLog, index: number, lines: readonly string[]): Promise<Finding[]> {
  const [pod] = pods
  const { namespace = '', name } = pod.metadata
  const container = pod.spec?.containers[index]?.name ?? ''
  const errors = lines.filter(isTroubleLine)
  if (errors.length < 2) return []
  const owner = (await workloadOf(cluster))(pod)
  const log = (await cluster.timedLog(pod, container, { tailLines: historyLines })) ?? []
  const isRecent = cluster.nowMs - (log.at(-1)?.ms ?? 0) < retryMs
  const missing = isRecent ? await missingInApi(cluster, namespace, lines.slice(-1).find(isTroubleLine) ?? '') : undefined
  const symptom = { namespace, subjects: [owner], pods, text: errors.join('\n') }
  const isFrequent = errors.length * 3 >= lines.length
  if (!missing && !(isFrequent && (await haveBegun(cluster, pod, log, symptom)))) return []
  const error = missing ?? errorLine(errors) ?? clipped(errors.at(-1) ?? '')
  const finding: Finding = {
    cause: `container ${container} of ${subjectText(owner)} is ready, but keeps logging errors: ${error}`,
    about: pods.map((each) => subjectOf('Pod', each)),
    because: [...(await servicesBlamed(cluster, pod, errors)), specSubject(subjectOf('Pod', pod))],
    evidence: [podsText(pods), ...[...new Set(errors)].slice(-2).map(logQuote)],
    remedy: missing ? 'Create what is missing, or correct the application.' : 'Find out from the log what has stopped working.',
    commands: [sh`kubectl logs ${name} -n ${namespace} -c ${container} --timestamps`],
    confidence: 'likely',
    isLogged: true,
  }
  return [finding]
}

/** Returns whether the errors continue, and began with a change or within the last hour. Warnings count only after a change. */
async function haveBegun(cluster: ClusterView, pod: Pod, log: readonly TimedLine[], symptom: Symptom): Promise<boolean> {
  const timesOf = (isError: (line: string) => boolean): readonly number[] => log.flatMap(({ ms, text }) => (isError(text) ? [ms] : []))
  // The errors from before a server became ready say nothing about the present.
  const servers = (await servicesWithPods(cluster)).flatMap(({ service, pods }) =>
    service.metadata.namespace === symptom.namespace ? pods : [],
  )
  const settledMs = servers.filter(isReady).reduce((latest, server) => Math.max(latest, readyMs(server)), readyMs(pod))
  const isOngoing = (times: readonly number[]): boolean =>
    continues(
      times.filter((ms) => ms > settledMs + spreadMs),
      cluster.nowMs,
    )
  const [troubles, failures] = [timesOf(isTroubleLine), timesOf(isFailureLine)]
  if (!isOngoing(troubles)) return false
  // If the log is cut off, it shows that the errors are new only if it starts well before them.
  const quietUntilMs = Math.max(log.length < historyLines ? 0 : (log[0]?.ms ?? 0) + chronicMs, cluster.nowMs - newMs)
  if (isOngoing(failures) && (failures.find((ms) => ms >= readyMs(pod)) ?? 0) > quietUntilMs) return true
  const changedMs = (await suspectsOf(cluster, symptom)).changes[0]?.atMs
  return changedMs !== undefined && spanOf(troubles.filter((ms) => ms < changedMs)) < chronicMs
}

const readyMs = (pod: Pod): number => Date.parse(findCondition(pod, 'Ready')?.lastTransitionTime ?? '') || 0
const spanOf = (times: readonly number[]): number => (times.at(-1) ?? 0) - (times[0] ?? 0)

/** Errors have stopped if the next one is long overdue. */
function continues(times: readonly number[], nowMs: number): boolean {
  const latest = times.slice(-recentLines)
  const gapMs = spanOf(latest) / (latest.length - 1)
  return times.length >= errorsMin && spanOf(times) >= lastingMs && nowMs - (times.at(-1) ?? 0) < Math.min(3 * gapMs + lastingMs, retryMs)
}
