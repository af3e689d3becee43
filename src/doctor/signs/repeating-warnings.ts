/** Lists the Warning events that keep repeating. An export often lacks the object by which the checks would evaluate them. */
import { type KubeObject, parseApiVersion } from '../../api/object.js'
import { builtinKind } from '../../api/registry.js'
import { humanDuration } from '../../api/tables/human-duration.js'
import type { Event } from '../../api/types/core-v1.js'
import { changedAt } from '../objects/age.js'
import type { Found } from '../findings/check.js'
import { withEventKind } from '../checks/application/logged-kind.js'
import { repeatingSeries, subjectOfEvent } from '../checks/application/unexplained.js'
import { quoted } from '../findings/conclusion.js'
import { named } from '../objects/lookups.js'
import { discoveredObjects, isCustomGroup } from '../resources/custom-objects.js'
import { seenAt } from '../reads/cluster-view.js'
import { kubectlOn } from '../objects/kubectl.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectText } from '../objects/subject.js'
import { observation, type Trouble } from './troubles.js'
import { isAdvisory, occurrences } from '../snapshot/warnings.js'

export async function repeatingWarnings(cluster: Snapshot): Promise<readonly Trouble[]> {
  // The checks read the same data, and report any failure to read or evaluate it.
  const results = await Promise.allSettled(repeatingSeries(cluster).map((events) => repeatingWarning(cluster, events)))
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
}

async function repeatingWarning(cluster: Snapshot, events: readonly [Event, ...Event[]]): Promise<readonly Trouble[]> {
  const [event] = events
  const subject = subjectOfEvent(event)
  const objects = await objectsLike(cluster, event)
  const object = named(objects, subject.name, subject.namespace)
  const isOver = !object || object.metadata.deletionTimestamp || (changedAt(object) ?? '') > seenAt(event)
  // The status of a pod shows better than its warnings whether it works.
  if (objects && (isOver || subject.kind === 'Pod')) return []
  const { count, silenceMs } = occurrences(cluster.nowMs, events)
  const advice = { remedy: 'Check in the status of the object whether the problem lasts.', commands: [kubectlOn('describe', subject)] }
  const finding: Found = {
    ...observation,
    cause: `${subjectText(subject)} has had the warning ${event.reason} repeatedly`,
    message: quoted(event.message),
    about: [subject],
    evidence: [`${count} times, most recently ${humanDuration(silenceMs)} ago`],
    ...withEventKind(advice, event.message, subject.kind === 'Pod' ? { metadata: subject } : undefined),
  }
  return [{ subject, finding, excusedBy: observation.check, doubt: objects || isAdvisory(event) ? undefined : 'unseen' }]
}

/** Returns the objects of an event's kind, or undefined if they are unknown. */
async function objectsLike(cluster: Snapshot, { involvedObject }: Event): Promise<readonly KubeObject[] | undefined> {
  const { apiVersion = 'v1', kind = '' } = involvedObject
  const api = parseApiVersion(apiVersion)
  const builtin = builtinKind({ ...api, kind })
  if (builtin?.verbs.includes('list')) return unlessFailed(cluster.metadata(builtin))
  // The Gateway API has checks of its own.
  if (!isCustomGroup(api.group)) return []
  const { kinds, objects } = await discoveredObjects(cluster)
  return kinds.some((each) => each.kind === kind) ? objects.flatMap(({ of, object }) => (of.kind === kind ? object : [])) : undefined
}
