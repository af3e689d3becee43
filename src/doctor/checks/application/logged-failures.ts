import { isReady } from '../../../api/conditions.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { msSince, startMs } from '../../age.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { logQuote } from '../../evidence.js'
import { redact } from '../../host/redact.js'
import { entriesOf, isError } from '../../log-entries.js'
import { messageOfLine } from '../../log-lines.js'
import { subjectOf, subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { isActivePod, podsText, workloadOf } from '../../workloads.js'
import { logSurroundings, type ReplicaLog, type SurroundingsOf } from './log-surroundings.js'
import { type LogVerdict, logVerdict, mainError } from './log-verdict.js'
import { specSubject } from './pod-spec.js'
import { servicesBlamed } from './services-blamed.js'
import { workloadLogs } from './workload-logs.js'

/** A few lines show whether a replica differs from the first one. */
const replicaLines = 10
const replicaReadsMax = 1_000

/** Reports the verdict on the log of each ready workload (log-verdict.ts). */
export const loggedFailures: Check = {
  id: 'logged-failures',
  area: 'application',
  title: 'ready pods whose logs show that their work fails',
  explanation: {
    reads: 'Pods, their logs and events, Services, and the revisions and managedFields of the objects in their namespace.',
    manually: 'Compare the errors with the successes, with an earlier part of the log, and with the logs of the other replicas.',
    commands: ['kubectl logs POD -n NAMESPACE --timestamps', 'kubectl logs -l SELECTOR -n NAMESPACE --prefix --tail=10'],
  },
  async run(cluster) {
    const logs = await firstLogs(cluster)
    const surroundingsOf = await logSurroundings(cluster, logs)
    const othersMax = replicasToRead(cluster, logs)
    const findings = logs.map(async (first) => {
      const { container } = first
      const others = first.others.slice(0, othersMax).map(async (pod) => {
        const log = await cluster.timedLog(pod, container.name, { tailLines: replicaLines })
        return log ? [{ pod, container, entries: entriesOf(log, container) }] : []
      })
      return findingsOf(cluster, [first, ...(await Promise.all(others)).flat()], surroundingsOf)
    })
    return (await Promise.all(findings)).flat()
  },
}

/** The log of a container in the first pod of a workload, with the other pods to read. */
type FirstLog = ReplicaLog & { readonly others: readonly Pod[] }

async function firstLogs(cluster: ClusterView): Promise<readonly FirstLog[]> {
  // A pod that has restarted counts as failing for the rest of its life, but no other check reads its present log.
  const isSteady = ({ status }: Pod): boolean =>
    (status?.containerStatuses ?? []).every(({ state }) => msSince(cluster.nowMs, state?.running?.startedAt) > startMs)
  const logs = (await workloadLogs(cluster)).flatMap((workload) => {
    const [pod, ...rest] = workload.pods.filter((each) => isReady(each) && isActivePod(each) && (workload.isReady || isSteady(each)))
    // The add-ons log errors whenever a control plane node restarts, and have checks of their own.
    if (!pod || workload.logs.length === 0 || pod.metadata.namespace === 'kube-system' || isMirrorPod(pod)) return []
    const isSelected = cluster.namespace === undefined || cluster.namespace === pod.metadata.namespace
    return (pod.spec?.containers ?? []).map(async (container) => ({
      pod,
      container,
      entries: entriesOf(await cluster.lastLines(pod, container.name), container),
      others: isSelected ? rest.filter(({ spec }) => spec?.containers.some(({ name }) => name === container.name)) : [],
    }))
  })
  return Promise.all(logs)
}

/** Returns how many other replicas of each workload fit the limit, and reports the rest as not checked. */
function replicasToRead(cluster: ClusterView, logs: readonly FirstLog[]): number {
  const positions = logs.flatMap(({ others }) => [...others.keys()]).sort((a, b) => a - b)
  const count = positions[replicaReadsMax]
  if (count === undefined) return positions.length
  const why = `the logs of at most ${count + 1} of the pods of each workload were read. Select a namespace to read more`
  cluster.unseen.push({ check: loggedFailures.id, why })
  return count
}

/** Evaluates the first replica, and the one whose log ends worst. */
async function findingsOf(
  cluster: ClusterView,
  replicas: readonly [ReplicaLog, ...ReplicaLog[]],
  surroundingsOf: SurroundingsOf,
): Promise<Finding[]> {
  const [first] = replicas
  const weightOf = ({ entries }: ReplicaLog): number =>
    entries.at(-1)?.kind === 'fatal' ? replicaLines : entries.slice(-replicaLines).filter(isError).length
  const worst = replicas.reduce((a, b) => (weightOf(b) > weightOf(a) ? b : a))
  const observations: Finding[] = []
  for (const log of new Set([worst, first])) {
    const verdict = await logVerdict(log.entries, surroundingsOf(log, replicas))
    if (!verdict) continue
    const alike = replicas.filter((other) => other !== log && weightOf(other) * 3 >= weightOf(log)).map(({ pod }) => pod)
    const finding = await findingOf(cluster, log, verdict, alike, replicas.length)
    if (verdict.isFailure) return [finding]
    observations.push(finding)
  }
  return observations.slice(0, 1)
}

async function findingOf(
  cluster: ClusterView,
  { pod, container }: ReplicaLog,
  { isFailure, errors, why, isDependencyLost }: LogVerdict,
  alike: readonly Pod[],
  replicas: number,
): Promise<Finding> {
  const owner = subjectText((await workloadOf(cluster))(pod))
  const pods = [pod, ...alike] as const
  const error = mainError(errors)
  const lines = errors.slice(-replicaLines).map(({ text }) => text)
  const where = pods.length < replicas ? ` in ${podsText(pods)}` : ''
  const message = `${clipped(redact(messageOfLine(error)))}${isDependencyLost ? ` (${why})` : ''}`
  const verb = !isFailure ? 'logs errors' : errors.length > 1 ? 'keeps logging errors' : 'its log ends with an error'
  const finding: Finding = {
    cause: `container ${container.name} of ${owner} is ready, but ${verb}${where}: ${message}`,
    about: pods.map((each) => subjectOf('Pod', each)),
    // The main error comes last, where the reader of a log expects it.
    evidence: [`${podsText(pods)}: ${why}`, ...[...lines.filter((line) => line !== error).slice(-1), error].map(logQuote)],
    remedy: isDependencyLost ? 'Create what is missing, or correct the application.' : 'Find out from the log what has stopped working.',
    commands: [sh`kubectl logs ${pod.metadata.name} -n ${pod.metadata.namespace} -c ${container.name} --timestamps`],
    confidence: 'likely',
    isLogged: true,
  }
  if (!isFailure) return { ...finding, remedy: 'If users report a problem, read the log.', isObservation: true }
  return { ...finding, because: [...(await servicesBlamed(cluster, pod, lines)), specSubject(subjectOf('Pod', pod))] }
}
