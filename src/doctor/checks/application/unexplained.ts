/** Reports the signs of trouble for which no other check has an explanation, so that they do not pass as health. */
import { findCondition, isReady } from '../../../api/conditions.js'
import { keyOf, type KubeObject, parseApiVersion } from '../../../api/object.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import { builtinKind } from '../../../api/registry.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Event, Pod } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import { changedAt, msSince, startMs } from '../../age.js'
import type { Check, Finding } from '../../check.js'
import { type ClusterView, seenAt } from '../../cluster-view.js'
import { kubectlOn } from '../../kubectl.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { visible } from '../../visible.js'
import { grouped, isActivePod, podsText, workloadOf } from '../../workloads.js'
import { customObjects } from '../resources/custom-objects.js'
import { isOnHold, isWorking, withoutSuperseded } from '../resources/health.js'
import { unlessForbidden } from '../workload/unless-forbidden.js'
import { controllerOf } from '../../../api/owner.js'

/** The longest time that any other check waits. */
const stuckMs = 10 * 60_000
/** The back-off of a controller stops growing at 1,000 seconds. */
const silenceMaxMs = 20 * 60_000
const silenceMinMs = 2 * 60_000

export const unexplained: Check = {
  id: 'unexplained',
  area: 'application',
  title: 'repeating Warning events and stuck objects that no other check explains',
  explanation: {
    reads: 'Events and the objects that they are about, pods, PersistentVolumeClaims and PersistentVolumes.',
    manually: 'List the Warning events, and describe the objects that have them again and again.',
    commands: ['kubectl events -A --types=Warning', 'kubectl describe KIND NAME -n NAMESPACE'],
  },
  async run(cluster) {
    const findings = [...(await repeatingWarnings(cluster)), ...(await stuckPods(cluster)), ...(await stuckVolumes(cluster))]
    // A stuck pod often has a warning too.
    return grouped(findings, ({ about }) => about.map(subjectText).at(-1) ?? '').map(([first]) => first)
  },
}

function findingOf(subject: Subject, cause: string, about: readonly Subject[], evidence: readonly string[]): Finding {
  return {
    cause,
    about,
    evidence,
    remedy: 'No check knows this problem. Read the status and events of the object, and the log of its controller.',
    commands: [kubectlOn('describe', subject)],
    confidence: 'likely',
    isFallback: true,
  }
}

const countOf = ({ series, count }: Event): number => series?.count ?? count ?? 1
const firstSeenAt = (event: Event): string => event.firstTimestamp ?? event.eventTime ?? seenAt(event)

/** With an exponential back-off, the gap before the next attempt is at most as long as all earlier gaps together. */
function isRepeating(nowMs: number, events: readonly Event[]): boolean {
  const count = events.reduce((sum, event) => sum + countOf(event), 0)
  const silenceMs = Math.min(...events.map((event) => msSince(nowMs, seenAt(event))))
  const spanMs = Math.max(...events.map((event) => msSince(nowMs, firstSeenAt(event)))) - silenceMs
  const isOften = count >= 4 && spanMs >= (count >= 10 ? 60_000 : startMs)
  return isOften && silenceMs <= Math.min(Math.max(spanMs, silenceMinMs), silenceMaxMs)
}

async function repeatingWarnings(cluster: ClusterView): Promise<readonly Finding[]> {
  const subjectOfEvent = ({ involvedObject: { kind = '', namespace = '', name = '' } }: Event): Subject => ({ kind, namespace, name })
  // A conflict is part of normal operation, and the controller tries again.
  const warnings = (await cluster.list(resources.events))
    .filter(({ type, message }) => type === 'Warning' && !message?.includes('the object has been modified'))
    .sort((a, b) => seenAt(b).localeCompare(seenAt(a)))
  const repeating = grouped(warnings, (event) => `${subjectText(subjectOfEvent(event))} ${event.reason}`).filter((events) =>
    isRepeating(cluster.nowMs, events),
  )
  if (repeating.length === 0) return []
  const workload = await workloadOf(cluster)
  const objectOf = objectFinder(cluster)
  const findings = repeating.map(async (events): Promise<readonly Finding[]> => {
    const [event] = events
    const subject = subjectOfEvent(event)
    const object = await objectOf(event)
    if (!object || (await isExcused(cluster, subject, object, event))) return []
    const owner = controllerOf(object)
    const top = subject.kind === 'Pod' ? workload(object) : owner && { ...subject, kind: owner.kind, name: owner.name }
    const count = events.reduce((sum, each) => sum + countOf(each), 0)
    const finding = findingOf(
      subject,
      `${subjectText(subject)} keeps getting the warning ${event.reason}: ${clipped(event.message ?? '')}`,
      [subject, ...(top ? [top] : [])],
      [`${count} times, most recently ${humanDuration(msSince(cluster.nowMs, seenAt(event)))} ago`],
    )
    // A pod or node that works despite the warning has not failed yet.
    return [subject.kind === 'Node' || (subject.kind === 'Pod' && isReady(object as Pod)) ? { ...finding, isRisk: true } : finding]
  })
  return (await Promise.all(findings)).flat()
}

/** Returns a function that finds the object of an event, unless it no longer exists or its operator reports that it works or is on hold. */
function objectFinder(cluster: ClusterView): (event: Event) => Promise<KubeObject | undefined> {
  const indexes = new Map<string, Promise<ReadonlyMap<string, KubeObject>>>()
  const listOf = async (apiVersion: string, kind: string): Promise<readonly KubeObject[] | undefined> => {
    if (kind === 'Pod') return (await cluster.list(resources.pods)).filter(isActivePod)
    const of = builtinKind({ ...parseApiVersion(apiVersion), kind })
    if (of?.verbs.includes('list')) return unlessForbidden(cluster.metadata(of))
    return withoutSuperseded((await customObjects(cluster)).objects, cluster.nowMs)
      .filter((each) => each.of.kind === kind && !isWorking(each, cluster.nowMs) && !isOnHold(each))
      .map(({ object }) => object)
  }
  return async ({ involvedObject: { apiVersion = 'v1', kind = '', namespace = '', name = '' } }) => {
    const index = indexes.get(kind) ?? listOf(apiVersion, kind).then((list = []) => new Map(list.map((each) => [keyOf(each), each])))
    indexes.set(kind, index)
    return (await index).get(keyOf({ metadata: { namespace, name } }))
  }
}

/** Returns whether the object has been changed or has made progress since the warning, or may only need time. */
async function isExcused(cluster: ClusterView, subject: Subject, object: KubeObject, warning: Event): Promise<boolean> {
  const last = seenAt(warning)
  if (object.metadata.deletionTimestamp || (changedAt(object) ?? '') > last) return true
  // A probe fails while its container starts.
  if (subject.kind === 'Pod')
    return isReady(object as Pod) ? msSince(Date.parse(last), readyAt(object)) < startMs : msSince(cluster.nowMs, readyAt(object)) < stuckMs
  return (await cluster.eventsOf(subject)).some((event) => event.type === 'Normal' && seenAt(event) > last)
}

const readyAt = (pod: Pod): string | undefined => findCondition(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp

async function stuckPods(cluster: ClusterView): Promise<readonly Finding[]> {
  const stuck = (await cluster.list(resources.pods)).filter(
    (pod) =>
      isActivePod(pod) &&
      !isMirrorPod(pod) &&
      !isReady(pod) &&
      !hasFinishedContainer(pod) &&
      msSince(cluster.nowMs, readyAt(pod)) > stuckMs,
  )
  const workload = await workloadOf(cluster)
  return grouped(stuck, (pod) => subjectText(workload(pod))).map((pods) => {
    const [pod] = pods
    const { phase = 'Pending', conditions = [], initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {}
    const waiting = [...initContainerStatuses, ...containerStatuses].find(({ state }) => state?.waiting)?.state?.waiting
    const subjects = pods.map((each) => subjectOf('Pod', each))
    const finding = findingOf(
      subjectOf('Pod', pod),
      `${podsText(pods)} ${pods.length > 1 ? 'have' : 'has'} been ${waiting?.reason ?? phase} and not ready for ${humanDuration(msSince(cluster.nowMs, readyAt(pod)))}`,
      [...subjects, workload(pod)],
      [waiting, ...conditions].flatMap((each) => (each?.message ? [clipped(each.message)] : [])).slice(0, 2),
    )
    return { ...finding, because: [{ kind: 'Node', namespace: '', name: pod.spec?.nodeName ?? '' }] }
  })
}

/** The steps of a pipeline are containers that finish one by one, and their pod is not ready meanwhile. */
function hasFinishedContainer({ spec, status }: Pod): boolean {
  return spec?.restartPolicy !== 'Always' && (status?.containerStatuses ?? []).some(({ state }) => state?.terminated?.exitCode === 0)
}

async function stuckVolumes(cluster: ClusterView): Promise<readonly Finding[]> {
  const lists = {
    PersistentVolumeClaim: await visible(cluster, resources.persistentVolumeClaims),
    PersistentVolume: await visible(cluster, resources.persistentVolumes),
  }
  return Object.entries(lists).flatMap(([kind, list]) =>
    list.flatMap(({ metadata, status }) => {
      if (status?.phase !== 'Lost' && status?.phase !== 'Failed') return []
      const subject = subjectOf(kind, { metadata })
      const evidence = 'message' in status && status.message ? [clipped(status.message)] : []
      return [findingOf(subject, `${subjectText(subject)} is in the phase ${status.phase}`, [subject], evidence)]
    }),
  )
}
