import { findCondition } from '../../../api/conditions.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { suspectsOf } from '../../changes/suspects.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { missingInApi } from '../../context/error-kinds.js'
import { errorLine, isErrorLine } from '../../log-lines.js'
import { subjectOf, subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { podsText, workloadOf } from '../../workloads.js'
import { specSubject } from './pod-spec.js'
import { servicesBlamed } from './services-blamed.js'
import { currentLines, type WorkloadLog, workloadLogs } from './workload-logs.js'

const recentLines = 10
const historyLines = 500
const errorsMin = 3
/** A client retries for a moment when its server restarts. */
const lastingMs = 2_000
/** Errors that are older than this have stopped. */
const quietMs = 15 * 60_000
/** An application that logged errors for this long before a change did not get them from the change. */
const chronicMs = 60_000

/** Many healthy applications log errors, so they count only if they began with a change or name something that does not exist. */
export const loggedFailures: Check = {
  id: 'logged-failures',
  area: 'application',
  title: 'ready pods that keep logging errors since a change, or about a missing kind or object',
  explanation: {
    reads: 'Pods, their logs, and the revisions and managedFields of the objects in their namespace.',
    manually: 'Compare the time of the first error with the times of the latest changes.',
    commands: ['kubectl logs POD -n NAMESPACE --timestamps', 'kubectl rollout history deployment NAME -n NAMESPACE'],
  },
  async run(cluster) {
    const ready = (await workloadLogs(cluster)).filter(({ isReady }) => isReady)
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
  const errors = lines.filter(isErrorLine)
  const error = errorLine(errors)
  if (!error || errors.length < 2) return []
  const owner = (await workloadOf(cluster))(pod)
  const missing = await missingInApi(cluster, namespace, lines.slice(-1).find(isErrorLine) ?? '')
  const [change] = (await suspectsOf(cluster, { namespace, subjects: [owner], pods, text: errors.join('\n') })).changes
  if (!missing && !change) return []
  const times = await errorTimes(cluster, pod, container)
  const isQuiet = cluster.nowMs - (times.at(-1) ?? 0) > quietMs
  if (isQuiet || (!missing && !beganWith(change?.atMs ?? 0, times, pod))) return []
  const finding: Finding = {
    cause: `container ${container} of ${subjectText(owner)} is ready, but keeps logging errors: ${missing ?? error}`,
    about: pods.map((each) => subjectOf('Pod', each)),
    because: [...(await servicesBlamed(cluster, pod, errors)), specSubject(subjectOf('Pod', pod))],
    evidence: [podsText(pods), ...[...new Set(errors)].slice(-2).map((line) => `log: ${clipped(line)}`)],
    remedy: missing ? 'Create what is missing, or correct the application.' : 'Check whether the latest change causes the errors.',
    commands: [sh`kubectl logs ${name} -n ${namespace} -c ${container} --timestamps`],
    confidence: 'likely',
  }
  return [finding]
}

function beganWith(changedMs: number, times: readonly number[], pod: Pod): boolean {
  const readyMs = Date.parse(findCondition(pod, 'Ready')?.lastTransitionTime ?? '') || 0
  const since = times.filter((ms) => ms >= Math.max(changedMs, readyMs))
  return since.length >= errorsMin && spanOf(since) >= lastingMs && spanOf(times.filter((ms) => ms < changedMs)) < chronicMs
}

const spanOf = (times: readonly number[]): number => (times.at(-1) ?? 0) - (times[0] ?? 0)

async function errorTimes(cluster: ClusterView, { metadata }: Pod, container: string): Promise<readonly number[]> {
  const query = `container=${encodeURIComponent(container)}&tailLines=${historyLines}&timestamps=true`
  const response = await cluster.forwarded(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/log?${query}`)
  return (response?.status === 200 ? response.body.split('\n') : []).flatMap((line) => {
    const [time = '', text = ''] = line.split(/ (.*)/s)
    return (isErrorLine(text) && Date.parse(time)) || []
  })
}
