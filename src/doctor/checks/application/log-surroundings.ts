/** Finds the facts that a verdict on a log can ask for: dependencies, changes and other signs of harm. */
import { findCondition, isReady } from '../../../api/conditions.js'
import { keyOf } from '../../../api/object.js'
import type { Container, Pod, Service } from '../../../api/types/core-v1.js'
import { selectsPod, selectsPods } from '../../../dependencies/graph.js'
import { ageMs, msSince } from '../../objects/age.js'
import { suspectsOf } from '../../changes/suspects.js'
import { seenAt } from '../../reads/cluster-view.js'
import { missingInApi } from '../../errors/error-kinds.js'
import type { Digest } from '../../logs/digest.js'
import { isError, type LogEntry } from '../../logs/entries.js'
import { bounded, isFailedCall } from '../../logs/facts.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type PodContainer, statusOf } from '../../objects/workloads.js'
import { inNamespace } from '../../objects/lookups.js'
import { containerEvents } from './containers.js'
import { isOutside, missingServiceOf, servicesNamed } from './failed-calls.js'
import type { LogSurroundings } from './log-verdict.js'

/** The log of one container in one pod. */
export interface ReplicaLog {
  readonly pod: Pod
  readonly container: Container
  readonly digest: Digest
}

const recentMs = 10 * 60_000
const repeatsMin = 3

const textsOf = (entries: readonly LogEntry[]): readonly string[] => entries.map(({ text }) => bounded(text))
const revisionOf = ({ metadata: { labels } }: Pod): string | undefined =>
  labels?.['pod-template-hash'] ?? labels?.['controller-revision-hash']

/** Returns when a pod became ready or completed, or 0. */
export const settledMsOf = (pod: Pod): number =>
  isReady(pod) || pod.status?.phase === 'Succeeded' ? Date.parse(findCondition(pod, 'Ready')?.lastTransitionTime ?? '') || 0 : 0

/** Returns the Services that the log ends by failing to use. */
export function servicesFailing(cluster: Snapshot, { pod, digest }: ReplicaLog): readonly Service[] {
  const errors = digest.entries.slice(-repeatsMin).filter(isError)
  return errors.length === repeatsMin ? servicesNamed(cluster, pod, textsOf(errors)) : []
}

/** `failing` has the Services whose clients fail. */
export function surroundingsOf(
  cluster: Snapshot,
  log: ReplicaLog,
  replicas: readonly ReplicaLog[],
  failing: readonly Service[],
): LogSurroundings {
  const { pod, container } = log
  const { namespace = '' } = pod.metadata
  const { graph, nowMs, workloadOf, ownerText } = cluster
  const status = statusOf(pod, container.name)
  // Count a Job, which can be a migration that the application waits for, but not those of a CronJob, which complete all the time.
  const isServer = (other: Pod): boolean => graph.servicesOf(other).length > 0 || workloadOf(other).kind === 'Job'
  return {
    nowMs,
    startedMs: Date.parse(status?.state?.running?.startedAt ?? '') || 0,
    replicas: replicas.map((other) => ({
      entries: other.digest.entries,
      isOlderRevision: revisionOf(other.pod) !== revisionOf(pod) && ageMs(nowMs, other.pod) > ageMs(nowMs, pod),
    })),
    settledMs(errors) {
      const neighbors = errors.every(({ fact }) => isOutside(fact)) ? [] : inNamespace(cluster.pods, namespace).filter(isServer)
      const servers = [...neighbors, ...servicesNamed(cluster, pod, textsOf(errors)).flatMap(graph.backendsOf)]
      // Count the container's own readiness only if a probe has tested it after the errors began.
      const own = container.readinessProbe && settledMsOf(pod) > (errors[0]?.ms ?? 0) ? settledMsOf(pod) : 0
      return servers.filter((other) => ownerText(other) !== ownerText(pod)).reduce((ms, other) => Math.max(ms, settledMsOf(other)), own)
    },
    async changedMs(errors) {
      const symptom = { namespace, subjects: [workloadOf(pod)], pods: [pod], text: textsOf(errors).join('\n') }
      return (await suspectsOf(cluster, symptom)).changes[0]?.atMs ?? 0
    },
    async lostDependency({ text, fact }) {
      const named =
        isFailedCall(fact) && !isOutside(fact)
          ? servicesNamed(cluster, pod, [fact?.host && graph.serviceAt(pod, fact.host) ? fact.host : bounded(text)])
          : []
      const down = named.find((service) => selectsPods(service) && !graph.backendsOf(service).some(isReady))
      if (down) return `Service ${keyOf(down)} has no ready pod`
      const missing = fact?.kind === 'unknown-host' && (await missingServiceOf(cluster, pod, fact.host ?? ''))
      if (!missing) return missingInApi(cluster, namespace, bounded(text))
      const mentions = (['service', 'value'] as const).map((role) => ({ role, text: missing }))
      return { text: `Service ${missing} does not exist`, mentions }
    },
    harm() {
      const service = failing.find((each) => selectsPod(each, pod))
      return service ? `a client of Service ${keyOf(service)} fails too` : containerHarm(cluster, { pod, container, status })
    },
  }
}

function containerHarm(cluster: Snapshot, instance: PodContainer): string | undefined {
  const { exitCode, finishedAt } = instance.status?.lastState?.terminated ?? {}
  if (exitCode && msSince(cluster.nowMs, finishedAt) < recentMs) return `the container has recently exited with code ${exitCode}`
  // Ignore the probes that fail while a container starts, or now and then over days.
  const isProbeFailing = containerEvents(cluster, instance).some((event) => {
    const { reason, count = 1, firstTimestamp } = event
    const isFrequent = count >= repeatsMin && msSince(cluster.nowMs, firstTimestamp) / count < recentMs / repeatsMin
    return reason === 'Unhealthy' && isFrequent && Date.parse(seenAt(event)) > Math.max(settledMsOf(instance.pod), cluster.nowMs - recentMs)
  })
  return isProbeFailing ? 'its probes keep failing' : undefined
}
