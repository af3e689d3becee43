import { isReady } from '../../../api/conditions.js'
import { groupBy } from '../../../api/lists.js'
import { controllerOf } from '../../../api/owner.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Event, Pod } from '../../../api/types/core-v1.js'
import { msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { seenAt } from '../../reads/cluster-view.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { componentSubject, nodeSubject, type Subject, subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { occurrences, retryMaxMs } from '../../snapshot/warnings.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { quoted } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'
import { endedAt, isCurrentFailure, recentMs } from './failed-pods.js'

const repeatedMin = 3
/** Losses within this time precede the start of any replacement. */
const replacementMs = 30_000
/** One shortage can remove each pod of a workload once within this time. */
const waveMs = 10 * 60_000
const lossReason = /^(?:Evicted|Preempted|Preempting)$/
const toMakeRoom = 'Set resource requests that match actual usage so that the scheduler spreads the pods, or add capacity to the node.'
/** The reasons with which kubelet admission rejects a pod that the scheduler has placed. */
const admissionFailure = /^(?:OutOf\w+|UnexpectedAdmissionError|TopologyAffinityError|NodeAffinity)$/

/** Finds pods that a node evicted or rejected. Those that have been replaced are only an observation. */
export const evicted: Check = {
  id: 'evicted',
  area: 'application',
  title: 'pods that were evicted or rejected by their node',
  explanation: {
    reads: 'Pods and their events, including those of deleted pods.',
    manually: 'Read the reason and message in the status of each failed pod.',
    commands: ['kubectl get pods -A --field-selector=status.phase=Failed', 'kubectl describe pod POD -n NAMESPACE'],
  },
  run(cluster) {
    const ended = cluster.pods.filter((pod) => isEvicted(pod) && isCurrentFailure(pod, cluster.nowMs))
    const isWorking = (pod: Pod): boolean => pod.status?.phase === 'Succeeded' || (isPodActive(pod) && isReady(pod))
    const working = new Set(cluster.pods.filter(isWorking).map(cluster.ownerText))
    const groups = grouped(ended, (pod) => `${pod.status?.reason} ${nodeAction(pod) ?? cluster.ownerText(pod) + pod.status?.message}`)
    return [...groups.map((pods) => findingOf(cluster, pods, working)), ...repeatedLosses(cluster, ended)]
  },
}

function isEvicted({ status: { reason = '' } = {} }: Pod): boolean {
  return reason === 'Evicted' || admissionFailure.test(reason)
}

/** Returns a clause such as "Node a rejected", or undefined if the pod exceeded its own limit. */
function nodeAction({ spec, status: { reason = '', message = '' } = {} }: Pod): string | undefined {
  if (admissionFailure.test(reason)) return `Node ${spec?.nodeName} rejected`
  const condition = /had condition: \[?([\w ]+)/.exec(message)?.[1]
  if (condition) return `Node ${spec?.nodeName} had ${condition} and rejected`
  const resource = /low on resource: ([\w.-]+?)\. /.exec(`${message} `)?.[1]
  return resource && `Node ${spec?.nodeName} ran low on ${resource} and evicted`
}

function findingOf(cluster: Snapshot, pods: readonly [Pod, ...Pod[]], working: ReadonlySet<string>): Finding {
  const [pod] = pods
  const { reason, message = '' } = pod.status ?? {}
  const action = nodeAction(pod)
  // It is a failure if a pod has no controller to replace it, or if its replacements keep exceeding the limit.
  const isFailure = pods.some((each) => cluster.workloadOf(each).kind === 'Pod') || (!action && pods.length >= repeatedMin)
  const isOver = (action || pods.length === 1) && pods.every((each) => working.has(cluster.ownerText(each)))
  const harmless: Partial<Finding> = isOver ? { isObservation: true } : { isRisk: true }
  const common = {
    ...(isFailure ? {} : harmless),
    about: pods.map((each) => subjectOf('Pod', each)),
    evidence: [`${podsText(pods)}: ${reason} ${humanDuration(msSince(cluster.nowMs, endedAt(pod)))} ago: ${clipped(message)}`],
  }
  if (action) {
    const cause = `${action} ${podsText(pods)}${reason === 'Evicted' ? '' : ` with reason ${reason}`}`
    return { ...common, cause, because: [nodeSubject(pod.spec?.nodeName), ...pods.flatMap(staticComponent)], remedy: toMakeRoom }
  }
  const cause = `${cluster.ownerText(pod)} was evicted${pods.length > 1 ? ` ${pods.length} times` : ''}`
  const remedy = 'Raise the limit named in the eviction message, or reduce the amount of data that the pod writes.'
  return { ...common, cause, message: quoted(message), remedy }
}

/** Returns the component of a static pod, because a node rejects the pod if its manifest requests too much. */
function staticComponent({ metadata, spec }: Pod): readonly Subject[] {
  const isStatic = metadata.ownerReferences?.some(({ kind }) => kind === 'Node')
  return isStatic ? [componentSubject(spec?.containers[0]?.name ?? '', spec?.nodeName ?? '')] : []
}

/** Returns the part of the name that the pods of one controller share. A generated name has at most 58 characters before its suffix. */
export const stemOf = ({ namespace, name = '' }: Partial<Subject>): string => `${namespace}/${name.slice(0, 58).replace(/-[^-]*$/, '')}`

/** Finds workloads whose replacements are evicted or preempted too. It also counts events, because a preempted pod is deleted. */
function repeatedLosses(cluster: Snapshot, ended: readonly Pod[]): readonly Finding[] {
  const events = (cluster.known.events ?? []).filter(
    ({ reason = '', involvedObject: { kind } }) => kind === 'Pod' && lossReason.test(reason),
  )
  const ofDeleted = events.filter(({ involvedObject: { name, namespace } }) => !named(ended, name, namespace))
  const recent = [...ofDeleted, ...ended.map(asEvent)].filter((event) => msSince(cluster.nowMs, seenAt(event)) <= recentMs)
  if (recent.length === 0) return []
  // Skip pods with a negative priority, which are placeholders that exist to be preempted.
  const owned = cluster.pods.filter((pod) => controllerOf(pod) && isPodActive(pod) && (pod.spec?.priority ?? 0) >= 0)
  const successors = groupBy(owned, ({ metadata }) => stemOf(metadata))
  recent.sort((a, b) => seenAt(b).localeCompare(seenAt(a)))
  return grouped(recent, ({ involvedObject }) => stemOf(involvedObject)).flatMap((losses) => {
    const [last] = losses
    const pods = successors.get(stemOf(last.involvedObject)) ?? []
    const { count, spanMs, silenceMs } = occurrences(cluster.nowMs, losses)
    const isOneWave = spanMs < (count > pods.length ? replacementMs : waveMs)
    if (!pods[0] || count < repeatedMin || isOneWave || silenceMs > retryMaxMs) return []
    const byNode = last.reason === 'Evicted' ? 'evicted' : 'rejected by their nodes'
    const isPreempted = last.reason?.startsWith('Preempt')
    return {
      cause: `the pods of ${cluster.ownerText(pods[0])} were ${isPreempted ? 'preempted' : byNode} ${count} times in ${humanDuration(spanMs)}`,
      message: quoted(last.message),
      about: [cluster.workloadOf(pods[0])],
      because: losses.flatMap(({ involvedObject, source }) => [subjectOf('Pod', { metadata: involvedObject }), nodeSubject(source?.host)]),
      evidence: [`most recently pod ${last.involvedObject.name}, ${humanDuration(silenceMs)} ago: ${last.reason}`],
      remedy: isPreempted ? 'Add a node, give the pods a higher PriorityClass, or lower the priority of their preemptors.' : toMakeRoom,
    }
  })
}

function asEvent(pod: Pod): Event {
  const { reason, message } = pod.status ?? {}
  return { metadata: {}, involvedObject: pod.metadata, reason, message, lastTimestamp: endedAt(pod), source: { host: pod.spec?.nodeName } }
}
