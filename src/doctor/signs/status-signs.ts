/** Lists the statuses that report a problem, in all objects that a run has read. */
import { findCondition } from '../../api/conditions.js'
import type { KubeObject } from '../../api/object.js'
import type { ContainerStateTerminated, ContainerStatus, Pod } from '../../api/types/core-v1.js'
import { ownRestarts, wasStoppedWithItsNode } from '../checks/application/restarts.js'
import { type Fields, fieldsOf, textOf } from '../objects/fields.js'
import { conditionsIn, failureIn, nestedFailureIn, reportsHold, reportsWaiting } from '../resources/status.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../objects/subject.js'
import { distinctBy, statusesOf } from '../objects/workloads.js'
import { isNewOrRecurring, msOf, type Sign } from './sign.js'

type State = Pick<Sign, 'text' | 'lastMs'> & Partial<Pick<Sign, 'container' | 'count' | 'severity' | 'isCurrent'>>

/** A Deployment repeats the status of its ReplicaSets. */
const otherwiseCovered: ReadonlySet<string> = new Set(['Pod', 'ReplicaSet', 'Event'])
/** Matches the conditions of the kubelet and of Node Problem Detector that are bad while they are true. */
const nodeProblem = /Pressure$|Unavailable$|Problem$|Deadlock$|^(?:Readonly|Frequent|Corrupt)/

const joined = (...parts: readonly unknown[]): string => parts.filter(Boolean).join(': ')

export function statusSigns(cluster: Snapshot): readonly Sign[] {
  const { known, nowMs, workloadOf } = cluster
  const ofPods = (known.pods ?? []).flatMap((pod) =>
    podStates(cluster, pod).map((state) => signOf({ subject: workloadOf(pod), pods: [subjectOf('Pod', pod)], nowMs }, state)),
  )
  const ofOthers = cluster.objectsRead().flatMap(({ kind, items }) => {
    if (!kind || otherwiseCovered.has(kind)) return []
    return items.flatMap((item) =>
      states(fieldsOf(fieldsOf(item).status), nowMs).map((state) =>
        signOf({ subject: subjectOf(kind, item as KubeObject), pods: [], nowMs }, state),
      ),
    )
  })
  // A run can list a kind twice.
  return [...ofPods, ...distinctBy(ofOthers, ({ subject, text }) => `${subjectText(subject)} ${text}`)]
}

function signOf(owner: Pick<Sign, 'subject' | 'pods' | 'nowMs'>, state: State): Sign {
  return { ...owner, source: 'status', severity: 'error', count: 1, firstMs: state.lastMs, isCurrent: true, ...state }
}

function podStates(cluster: Snapshot, pod: Pod): readonly State[] {
  const { nowMs } = cluster
  const { phase, reason, message } = pod.status ?? {}
  if (phase === 'Succeeded') return []
  const scheduled = findCondition(pod, 'PodScheduled')
  const sinceMs = msOf(findCondition(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp)
  const own = [
    ...(reason ? [{ text: joined(reason, message), lastMs: sinceMs }] : []),
    ...(scheduled?.status === 'False' ? [{ text: joined('not scheduled', scheduled.message), lastMs: sinceMs }] : []),
  ]
  const all = [...own, ...statusesOf(pod).flatMap((status) => containerStates(cluster, pod, status, sinceMs))]
  const isOver = (lastMs: number): boolean => phase === 'Failed' && !isNewOrRecurring(nowMs, { firstMs: lastMs, lastMs })
  return all.map((state) => (pod.metadata.deletionTimestamp || isOver(state.lastMs) ? { ...state, isCurrent: false } : state))
}

function containerStates(cluster: Snapshot, pod: Pod, status: ContainerStatus, sinceMs: number): readonly State[] {
  const { name: container, ready, restartCount, state: { waiting, running, terminated } = {}, lastState } = status
  const result: State[] = []
  // Such a container only waits for another one, which has the reason.
  if (waiting && waiting.reason !== 'PodInitializing')
    result.push({ container, text: joined('waiting', waiting.reason, waiting.message), lastMs: sinceMs })
  if (running && !ready) result.push({ container, text: 'running, but not ready', lastMs: sinceMs })
  if (terminated?.exitCode) result.push({ container, text: exitText(terminated), lastMs: msOf(terminated.finishedAt) })
  else if (lastState?.terminated) {
    const lastMs = msOf(lastState.terminated.finishedAt)
    const isOwn = (): boolean => ownRestarts(cluster, { pod, status }) > 0 && !wasStoppedWithItsNode(cluster, { pod, status })
    const isCurrent = isNewOrRecurring(cluster.nowMs, { firstMs: lastMs, lastMs }) && isOwn()
    result.push({ container, text: `its last run ${exitText(lastState.terminated)}`, count: restartCount, lastMs, isCurrent })
  }
  return result
}

function exitText({ exitCode, reason, message }: ContainerStateTerminated): string {
  return joined(`exited with code ${exitCode}`, reason, message)
}

function states(status: Fields, nowMs: number): readonly State[] {
  const conditions = conditionsIn(status)
  const timeOf = (sign: string): number => msOf(textOf(conditions.find(({ type }) => sign.startsWith(`${type} `))?.lastTransitionTime))
  const problems = conditions
    .filter((each) => each.status === 'True' && nodeProblem.test(textOf(each.type)))
    .map(({ type, message }) => ({ sign: `${type} is True`, message: textOf(message), isCurrent: true }))
  const failure = failureIn(status, nowMs) ?? nestedFailureIn(status)
  const failures = [...(failure ? [{ isCurrent: !reportsHold(status), ...failure }] : []), ...problems]
  if (failures.length === 0 && reportsWaiting(status))
    return [{ text: `its state is ${textOf(status.phase ?? status.state ?? status.status)}`, severity: 'minor', lastMs: 0 }]
  return failures.map(({ sign, message, isCurrent }) => ({ text: joined(sign, message), lastMs: timeOf(sign), isCurrent }))
}
