/** Reports the warnings and failing states that no check has explained, because a user who pastes them asks about them. */
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Deployment } from '../../../api/types/apps-v1.js'
import type { ContainerStateTerminated, Pod, Service } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { selectsPod } from '../../../dependencies/graph.js'
import { msSince, startMs } from '../../objects/age.js'
import type { Advice, Found } from '../../findings/check.js'
import { quoted } from '../../findings/conclusion.js'
import { probeFailureIn, warningAdvice } from '../../checks/application/warning-advice.js'
import { withoutReplicas } from '../../checks/network/service-selector.js'
import { kubectlOn, logCommand } from '../../objects/kubectl.js'
import { type Subject, subjectText } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { distinctBy, lastRunOf, statusesOf } from '../../objects/workloads.js'
import type { Built } from './api-objects.js'
import { unknownKind } from './inventory.js'
import type { EventRow } from './text/event-row.js'
import { usualCause } from './usual-causes.js'

/** These messages report that something has failed, and another event usually has the reason. */
const vagueMessage =
  /^$|^Back-off |timed out waiting for the condition|timeout expired waiting|context deadline exceeded$|^Error: \w+$|^Error syncing pod(?:, skipping)?$|^Failed create pod sandbox\.$/
const startingStatus = /status (?:Pending|ContainerCreating|PodInitializing|Init:\d)|ready$/
/** Many pods of a working cluster have had warnings while they started. */
const remarksMax = 3
const common = { check: 'unexplained', area: 'application', confidence: 'likely', symptom: 'status' } as const

function subjectOf({ entry: { kind, namespace, name } }: Built): Subject {
  return { kind: kind === 'Endpoints' ? 'Service' : kind, namespace, name }
}

/** Returns the findings of the checks, and one more for each object whose problem they do not explain. */
export function withLeftovers(checked: readonly Found[], objects: readonly Built[], nowMs: number): readonly Found[] {
  const found = checked.map((each) => (isRestatement(each) ? asRestatement(each) : each))
  const failures = found.filter(({ isRisk, isObservation, isLatent }) => !isRisk && !isObservation && !isLatent)
  const mentionedBy = (some: readonly Found[]): ReadonlySet<string> => new Set(some.flatMap(({ about }) => about.map(subjectText)))
  const [explained, reported] = [mentionedBy(failures.filter(({ isFallback }) => !isFallback)), mentionedBy(failures)]
  const remarked = mentionedBy(found.filter(({ isLatent }) => !isLatent))
  const failing = objects.filter(({ entry, history }) => entry.problem || history.warnings.length > 0)
  const leftovers = objects.flatMap((built): readonly Found[] => {
    const { history, entry } = built
    const keys = [subjectOf(built), ...ownersOf(built)].map(subjectText)
    if (keys.some((key) => explained.has(key))) return []
    const specific = mostTelling(history.warnings)
    if (specific && !vagueMessage.test(specific.message)) return [warningFinding(built, specific)]
    if (keys.some((key) => reported.has(key))) return []
    if (specific) return [{ ...warningFinding(built, specific), isFallback: true }]
    if (entry.problem && !isStarting(built, nowMs)) return [stoppedBackend(built, objects) ?? stateFinding(built, failing)]
    const harmless = mostTelling(history.harmless)
    if (!harmless && lastExitOf(built) && !remarked.has(subjectText(subjectOf(built))))
      return [{ ...stateFinding(built, failing), isObservation: true }]
    return harmless ? [{ ...warningFinding(built, harmless), isObservation: true }] : []
  })
  const remarks = leftovers.filter(({ isObservation }) => isObservation).slice(0, remarksMax)
  return [
    ...found,
    ...distinctBy(
      leftovers.filter(({ isObservation }) => !isObservation),
      ({ cause }) => cause,
    ),
    ...remarks,
  ]
}

/** The findings about a ReplicaSet name its Deployment. */
function ownersOf({ entry: { kind, namespace, metadata } }: Built): readonly Subject[] {
  return kind === 'ReplicaSet' ? (metadata?.ownerReferences ?? []).map(({ kind, name }) => ({ kind, namespace, name })) : []
}

/** Returns whether a finding only says that a container exits, or that a pod waits, and sends the user elsewhere for the reason. */
function isRestatement({ check, cause, message }: Found): boolean {
  if (check === 'crash-loop') return !message && /keeps exiting$|exit code \d+$/.test(cause)
  if (check === 'not-ready' || check === 'unschedulable') return !message && /(?:is not ready|cannot be scheduled)$/.test(cause)
  return (
    (check === 'image-pull' || check === 'mount-failed') && /reported no reason$|timed out waiting for the condition$/.test(message ?? '')
  )
}

const asRestatement = (found: Found): Found => ({ ...found, confidence: 'likely', symptom: 'status', isFallback: true })

/** A failed readiness probe is often the effect of another warning. Among equals, the latest counts. */
function mostTelling(warnings: readonly EventRow[]): EventRow | undefined {
  const rankOf = ({ message }: EventRow): number => (vagueMessage.test(message) ? 0 : message.startsWith('Readiness probe') ? 1 : 2)
  return warnings.toSorted((a, b) => rankOf(a) - rankOf(b)).at(-1)
}

/** The report lists such an object under "Too early to tell". */
function isStarting({ entry, object }: Built, nowMs: number): boolean {
  return (
    startingStatus.test(entry.problem ?? '') &&
    ['Pod', 'PersistentVolumeClaim'].includes(entry.kind) &&
    msSince(nowMs, object?.metadata.creationTimestamp) < startMs
  )
}

function warningFinding(built: Built, { reason, message, count = 1, ageMs, component }: EventRow): Found {
  const subject = subjectOf(built)
  const { probe, result } = probeFailureIn(message) ?? {}
  const often = count > 1 ? `, ${count} times` : ''
  const when = ageMs ? `, last ${humanDuration(ageMs)} ago` : ''
  return {
    ...common,
    cause: `${subjectText(subject)} ${probe ? `fails its ${probe.toLowerCase()} probe` : `has the warning ${reason}`}`,
    message: quoted(result ?? message) || undefined,
    about: [subject],
    evidence: [`event ${reason}${component ? ` from ${component}` : ''}${often}${when}: ${clipped(quoted(message) ?? '')}`],
    ...(warningAdvice(reason, message, subject) ?? {
      remedy: 'No check knows this problem. Fix the error that the message names.',
      commands: subject.kind === unknownKind ? [] : [kubectlOn('describe', subject)],
    }),
  }
}

/** Explains a Service without endpoints if none of the described workloads that it selects has replicas. */
function stoppedBackend({ entry, object }: Built, objects: readonly Built[]): Found | undefined {
  if (entry.kind !== 'Service' || !object) return undefined
  const specOf = (workload: Built): Deployment['spec'] => (workload.object as Deployment | undefined)?.spec
  const backends = objects.filter((each) => {
    const { kind, namespace } = each.entry
    const metadata = { ...specOf(each)?.template?.metadata, namespace }
    return ['Deployment', 'StatefulSet'].includes(kind) && selectsPod(object as Service, { metadata })
  })
  const [first] = backends
  if (!first || backends.some((each) => specOf(each)?.replicas !== 0)) return undefined
  return { ...common, ...withoutReplicas(object as Service, subjectOf(first)) }
}

function lastExitOf({ entry, object }: Built): ContainerStateTerminated | undefined {
  const statuses = entry.kind === 'Pod' && object ? statusesOf(object as Pod) : []
  return statuses.map(lastRunOf).find((run) => run?.exitCode)
}

/** The names of pods and ReplicaSets start with that of their workload, and a Service usually has the same one. */
function stateFinding(built: Built, failing: readonly Built[]): Found {
  const subject = subjectOf(built)
  const pod = subject.kind === 'Pod' ? (built.object as Pod) : undefined
  const parts = pod
    ? []
    : failing.map(subjectOf).filter(({ namespace, name }) => namespace === subject.namespace && name.startsWith(`${subject.name}-`))
  const ended = lastExitOf(built)
  const message = pod?.status?.message ?? ended?.message
  const reason = pod?.status?.reason ?? ended?.reason ?? built.entry.problem?.split(/[ :]/).at(-1)
  const known = pod && warningAdvice(reason ?? '', message ?? '', subject)
  const problem = built.entry.problem ?? `has a container that was restarted after it exited with code ${ended?.exitCode}`
  return {
    ...common,
    cause: `${subjectText(subject)} ${problem}`,
    message: quoted(message),
    about: [subject],
    because: parts,
    evidence: ended ? [`last state: ${[ended.reason, `exit code ${ended.exitCode}`].filter(Boolean).join(', ')}`] : [],
    ...(known ?? stateAdvice(built, subject)),
    ...(message ? {} : { isFallback: true }),
  }
}

function stateAdvice(built: Built, subject: Subject): Advice {
  const { entry, object } = built
  const { kind, namespace, name } = subject
  if (kind === 'Service')
    return {
      remedy:
        "No ready pod matches the Service's selector. Compare the selector with the labels of the pods, and check that they are ready.",
      commands: [sh`kubectl get service ${name} -n ${namespace} -o wide`, sh`kubectl get pods -n ${namespace} --show-labels`],
    }
  if (entry.problem?.includes('FailedCreate'))
    return {
      remedy: 'The API server rejects them, for example because of a ResourceQuota, Pod Security or a webhook. Read the event.',
      commands: [sh`kubectl get events -n ${namespace} --field-selector=reason=FailedCreate`],
    }
  if (kind === 'Pod' && (entry.problem?.endsWith('Error') || lastExitOf(built))) {
    const hasRestarted = statusesOf(object as Pod).some(({ lastState }) => lastState)
    const command = logCommand(object as Pod) + (hasRestarted ? ' --previous' : '')
    return { remedy: 'The text does not show why. Read the log, and pass it to the doctor.', commands: [command] }
  }
  const explanation = usualCause(kind, entry.problem)
  if (entry.isWhole) return { explanation, remedy: 'The description does not show why. Run the doctor on the cluster.' }
  return {
    explanation,
    remedy: 'The text does not show why. Describe the object, and pass the output to the doctor.',
    commands: [kubectlOn('describe', subject)],
  }
}
