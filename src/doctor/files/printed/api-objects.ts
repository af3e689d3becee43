/** Builds the API objects and Events that the checks read. They have only the fields that the text shows or implies. */
import { apiVersionOf, type UnknownObject } from '../../../api/object.js'
import { builtinResources } from '../../../api/registry.js'
import type { Event, Pod } from '../../../api/types/core-v1.js'
import { latestTimeOf } from '../../../copy/read/history.js'
import { printedAnnotation } from '../../objects/unknown-spec.js'
import { type History, historyOf } from './history.js'
import { addImpliedFields, containerOf, hasStarted, type PartialPod } from './implied-pod.js'
import { withImpliedStatus } from './implied-status.js'
import type { Entry } from './inventory.js'
import type { EventRow } from './text/event-row.js'

export interface Built {
  readonly entry: Entry
  readonly history: History
  /** It is undefined if the text has nothing but harmless events of the object, so that even its state is unknown. */
  readonly object: UnknownObject | undefined
  readonly events: readonly UnknownObject[]
}

/** Returns the latest time that the dates and ages prove to have passed, or undefined if the text has no date. */
export function printedAtMs(entries: readonly Entry[]): number | undefined {
  const times = entries.flatMap((entry) => {
    const { metadata, status, ageMs = 0, events } = entry
    const ofKubelet = events.filter(({ component }) => component === 'kubelet')
    const runsMs = ofKubelet.reduce((max, event) => Math.max(max, event.firstAgeMs ?? event.ageMs ?? 0), 0)
    const startedAt = (status as Pod['status'])?.startTime
    return [
      latestTimeOf([{ metadata: {}, status }]),
      Date.parse(metadata?.creationTimestamp ?? '') + ageMs,
      Date.parse(startedAt ?? '') + runsMs,
    ]
  })
  return times.reduce((latest, ms) => (ms > latest ? ms : latest), 0) || undefined
}

export function build(entry: Entry, nowMs: number): Built {
  const shown = shownObject(entry)
  const history = historyOf(entry, entry.kind === 'Pod' && hasStarted(shown as Pod))
  const isFailing = history.warnings.length > 0
  const { metadata } = shown
  // The checks give a young object time. But a user who pastes its warnings asks for their cause, so it gets no age.
  metadata.creationTimestamp = isFailing ? undefined : (metadata.creationTimestamp ?? createdAt(entry, nowMs))
  metadata.annotations = { ...metadata.annotations, [printedAnnotation]: entry.isWhole ? 'description' : 'fragment' }
  if (entry.kind === 'Pod') addImpliedFields(shown as Pod as PartialPod, history, entry)
  const object = withImpliedStatus(shown, history)
  const events = history.events.map((row, at) => eventOf(row, object, nowMs - (row.ageMs ?? 0) - (history.events.length - at), nowMs))
  return { entry, history, object: entry.isPrinted || isFailing ? object : undefined, events }
}

const apiVersionFor = (kind: string): string =>
  apiVersionOf(builtinResources().find((each) => each.kind === kind) ?? { group: '', version: 'v1' })
const uidOf = (kind: string, namespace: string, name: string): string => `${kind}/${namespace}/${name}`

function shownObject({ kind, name, namespace, metadata, spec, status, others }: Entry): UnknownObject {
  const ownerReferences = metadata?.ownerReferences?.map((owner) => ({
    ...owner,
    apiVersion: apiVersionFor(owner.kind),
    uid: uidOf(owner.kind, namespace, owner.name),
  }))
  const identity = { name, namespace: namespace || undefined, uid: uidOf(kind, namespace, name), ownerReferences }
  const object = {
    ...others,
    apiVersion: apiVersionFor(kind),
    kind,
    metadata: { ...metadata, ...identity },
    spec: spec ?? {},
    status: status ?? {},
  }
  // This copy leaves out the fields that are undefined.
  return JSON.parse(JSON.stringify(object))
}

function createdAt({ ageMs, status }: Entry, nowMs: number): string | undefined {
  return ageMs === undefined ? (status as Pod['status'])?.startTime : new Date(nowMs - ageMs).toISOString()
}

/** `seenMs` keeps the order of events that have the same age. */
function eventOf(row: EventRow, object: UnknownObject, seenMs: number, nowMs: number): UnknownObject {
  const { apiVersion, kind, metadata } = object
  const { name, namespace } = metadata
  const container = kind === 'Pod' ? containerOf(object as Pod, row) : undefined
  const event: Event = {
    metadata: { name: `${name}.${seenMs}`, namespace: namespace ?? 'default' },
    involvedObject: { apiVersion, kind, name, namespace, fieldPath: container && `spec.containers{${container.name}}` },
    type: row.type,
    reason: row.reason,
    message: row.message,
    count: row.count ?? 1,
    source: { component: row.component, host: row.host },
    firstTimestamp: new Date(row.firstAgeMs === undefined ? seenMs : nowMs - row.firstAgeMs).toISOString(),
    lastTimestamp: new Date(seenMs).toISOString(),
  }
  return { ...event, apiVersion: 'v1', kind: 'Event' }
}
