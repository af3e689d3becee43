import { keyOf } from '../../../api/object.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Container, Pod, Service } from '../../../api/types/core-v1.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { logQuote } from '../../logs/evidence.js'
import { logCommand } from '../../objects/kubectl.js'
import { briefMessage } from '../../logs/log-lines.js'
import type { Digest } from '../../logs/digest.js'
import { isError, isTrouble, type LogEntry } from '../../logs/entries.js'
import { bounded, isFailedCall } from '../../logs/facts.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { specSubject, subjectOf } from '../../objects/subject.js'
import { podsText, statusOf } from '../../objects/workloads.js'
import { servicesBlamed } from './failed-calls.js'
import { type ReplicaLog, servicesFailing, surroundingsOf } from './log-surroundings.js'
import { type LogSurroundings, logVerdict, type LogVerdict, mainError } from './log-verdict.js'
import { withLoggedKind } from './logged-kind.js'
import { workloadLogs } from './workload-logs.js'

const recentEntries = 10
const comparedReplicas = 2
const coreAddon = /coredns|kube-dns|kube-proxy|metrics-server|konnectivity/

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
    const ready = (await workloadLogs(cluster)).filter(({ isReady, pods }) => isReady && !isPartOfCluster(pods[0]))
    const logs = ready.flatMap(({ pods: [pod, ...others], digests }) =>
      digests.map((digest, at): FirstLog => ({ pod, others, digest, container: pod.spec?.containers[at] as Container })),
    )
    const failing = logs.flatMap((log) => servicesFailing(cluster, log))
    return (await Promise.all(logs.map((log) => findingsOf(cluster, log, failing)))).flat()
  },
}

/** The log of a container in the first pod of a workload, with its other ready pods. */
type FirstLog = ReplicaLog & { readonly others: readonly Pod[] }

/** Returns whether the pod has checks of its own, unlike other controllers in kube-system. It logs errors whenever a node restarts. */
export function isPartOfCluster(pod: Pod): boolean {
  const { namespace, name = '' } = pod.metadata
  return isMirrorPod(pod) || (namespace === 'kube-system' && (pod.spec?.hostNetwork === true || coreAddon.test(name)))
}

const recentErrors = ({ digest }: ReplicaLog): number => digest.entries.slice(-recentEntries).filter(isError).length

async function findingsOf(cluster: Snapshot, log: FirstLog, failing: readonly Service[]): Promise<readonly Finding[]> {
  const { container, digest, others } = log
  // Compare with the oldest pods, which may still run the previous revision.
  const oldest = others.filter((pod) => statusOf(pod, container.name)).sort((a, b) => ageMs(cluster.nowMs, b) - ageMs(cluster.nowMs, a))
  const compared = recentErrors(log) > 0 ? oldest.slice(0, comparedReplicas) : []
  const replicas = await Promise.all(compared.map(async (pod) => ({ pod, container, digest: await cluster.logOf(pod, container.name) })))
  const surroundings = surroundingsOf(cluster, log, replicas, failing)
  const verdict = await logVerdict(digest, surroundings)
  if (!verdict) return []
  const isSelected = log.pod.metadata.namespace === (cluster.namespace ?? log.pod.metadata.namespace)
  if (!verdict.isFailure && isSelected && verdict.errors[0]?.ms === 0 && recentErrors(log) > recentEntries / 4) {
    const why = `the log of pod ${keyOf(log.pod)} ends with errors, but has no times that show whether they continue`
    cluster.unseen.push({ check: loggedFailures.id, why, remedy: 'Run the doctor on the cluster.' })
  }
  const alike = replicas.filter((other) => recentErrors(other) * 3 >= recentErrors(log)).map(({ pod }) => pod)
  const verdicts = [verdict, ...(await otherVerdicts(digest, verdict, surroundings))]
  return verdicts.map((each) => findingOf(cluster, log, each, alike.length < replicas.length ? alike : others))
}

/** A lost dependency explains only the calls to it, so the failed calls to other servers get a verdict of their own. */
async function otherVerdicts(
  digest: Digest,
  { isDependencyLost, errors }: LogVerdict,
  around: LogSurroundings,
): Promise<readonly LogVerdict[]> {
  const explained = errors.at(-1)?.fact?.host
  if (!isDependencyLost || !explained) return []
  const isOpen = (entry: LogEntry): boolean =>
    !isTrouble(entry) || (isFailedCall(entry.fact) && ![explained, undefined].includes(entry.fact?.host))
  const rest = { ...digest, entries: digest.entries.filter(isOpen), templates: digest.templates.filter(({ latest }) => isOpen(latest)) }
  const verdict = await logVerdict(rest, around)
  return verdict?.isFailure ? [verdict, ...(await otherVerdicts(rest, verdict, around))] : []
}

function findingOf(cluster: Snapshot, { pod, container, others }: FirstLog, verdict: LogVerdict, alike: readonly Pod[]): Finding {
  const { isFailure, errors, why, isDependencyLost } = verdict
  const pods = [pod, ...alike] as const
  const error = mainError(errors)?.text ?? ''
  const latest = errors.slice(-recentEntries)
  const lines = latest.map(({ text }) => bounded(text))
  const where = alike.length < others.length ? ` in ${podsText(pods)}` : ''
  const failure = errors.length > 1 ? 'keeps logging errors' : 'its log ends with an error'
  const finding: Finding = {
    cause: `container ${container.name} of ${cluster.ownerText(pod)} is ready, but ${isFailure ? failure : 'logs errors'}${where}${isDependencyLost ? ` (${why})` : ''}`,
    message: briefMessage(error),
    mentions: verdict.mentions,
    about: pods.map((each) => subjectOf('Pod', each)),
    // The main error comes last, where the reader of a log expects it.
    evidence: [
      `${podsText(pods)}: ${why}`,
      ...[...lines.filter((line) => line !== bounded(error)).slice(-1), bounded(error)].map(logQuote),
    ],
    remedy: isDependencyLost ? 'Create what is missing, or correct the application.' : 'Find out from the log what has stopped working.',
    commands: [`${logCommand(pod, container)} --timestamps`],
    confidence: 'likely',
    isLogged: true,
  }
  if (!isFailure) return { ...finding, remedy: 'If users report a problem, read the log.', isObservation: true }
  return {
    ...finding,
    ...withLoggedKind(finding, pod, container, [error]),
    because: [...servicesBlamed(cluster, pod, latest), specSubject(subjectOf('Pod', pod))],
  }
}
