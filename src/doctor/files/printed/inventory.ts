/** Joins the descriptions, rows and events of each object, although they can lack its name or namespace. */
import { append, groupBy } from '../../../api/lists.js'
import { builtinResources } from '../../../api/registry.js'
import { isRecord } from '../../../base/record.js'
import { grouped } from '../../objects/workloads.js'
import { subjectOfEvents } from './event-subjects.js'
import { describedKind, describedObject, listedObject } from './objects/kinds.js'
import { placeholders, type PrintedObject } from './objects/printed-object.js'
import type { EventRow } from './text/event-row.js'
import type { DescriptionPart, Part, TablePart } from './text/parts.js'

/** One mention of an object in the text. */
interface Sighting extends PrintedObject {
  readonly events: readonly EventRow[]
  /** If the sightings of an object differ, the one with the higher number counts. */
  readonly detail: number
}

export interface Entry extends PrintedObject {
  readonly name: string
  /** It is empty for a kind without namespaces. */
  readonly namespace: string
  /** The events in the order in which they were printed. */
  readonly events: readonly EventRow[]
  /** It is false if the text has only events of the object. */
  readonly isPrinted: boolean
}

type NamedSighting = Sighting & Pick<Entry, 'name' | 'namespace'>

const details = { events: 0, row: 1, description: 2 }
/** The kind of an object that neither its description nor its events identify. */
export const unknownKind = 'Object'

export const isClusterScoped = (kind: string): boolean => builtinResources().some((each) => each.kind === kind && !each.namespaced)

/** `namespace` is the one that the user has selected, which stands for any that the text does not name. */
export function inventoryOf(parts: readonly Part[], namespace: string = placeholders.namespace): readonly Entry[] {
  const groups = parts.map((part) => (part.is === 'table' ? rowsIn(part) : part.is === 'description' ? describedIn(part) : []))
  const sightings = withNamespaces(withNames(groups), namespace)
  return grouped(sightings, ({ kind, namespace, name }) => `${kind} ${namespace} ${name}`).map(joined)
}

function rowsIn({ rows, command }: TablePart): Sighting[] {
  return rows.flatMap((row) => {
    const kind = row.kind ?? command?.kind
    return kind ? [{ ...listedObject(kind, row, command), events: [], detail: details.row }] : []
  })
}

function describedIn(part: DescriptionPart): Sighting[] {
  const { lines, command, events = [] } = part
  const own = events.filter((event) => event.kind === undefined)
  const listed = events.flatMap(({ kind, name, namespace = command?.namespace }, at): Sighting[] =>
    kind ? [{ kind, name, namespace, isWhole: false, events: events.slice(at, at + 1), detail: details.events }] : [],
  )
  if (lines.length === 0 && own.length === 0) return listed
  const subject = subjectOfEvents(own)
  const object = describedObject(describedKind(part) ?? subject.kind ?? unknownKind, part)
  const { name = subject.name, namespace = subject.namespace } = object
  return [{ ...object, name, namespace, events: own, detail: lines.length > 0 ? details.description : details.events }, ...listed]
}

/** A part without a name continues a description that was cut, or else is about the only object of its kind that has a problem. */
function withNames(groups: readonly Sighting[][]): Sighting[][] {
  const failing = groupBy(
    groups.flat().filter(({ name, problem }) => name && problem),
    ({ kind }) => kind,
  )
  let previous: Sighting | undefined
  const named = (sighting: Sighting): Sighting => {
    if (sighting.name) return sighting
    const isContinued = previous?.events.length === 0 && [previous.kind, unknownKind].includes(sighting.kind)
    const candidates = failing.get(sighting.kind) ?? []
    const only = new Set(candidates.map(({ name }) => name)).size === 1 ? candidates[0] : undefined
    const { kind = sighting.kind, name, namespace } = (isContinued ? previous : only) ?? {}
    return { ...sighting, kind, name, namespace: sighting.namespace ?? namespace }
  }
  return groups.map((group) =>
    group.map((each) => {
      const sighting = named(each)
      if (sighting.detail === details.description) previous = sighting
      return sighting
    }),
  )
}

/** The objects of one part share a namespace unless they name theirs, so one namesake elsewhere shows it for all. */
function withNamespaces(groups: readonly Sighting[][], fallback: string): NamedSighting[] {
  const known = new Map(groups.flat().flatMap(({ kind, name, namespace }) => (name && namespace ? [[`${kind} ${name}`, namespace]] : [])))
  return groups.flatMap((group) => {
    const shared = group.map(({ kind, name }) => known.get(`${kind} ${name}`)).find(Boolean) ?? fallback
    return group.map((each) => ({
      ...each,
      name: each.name ?? (each.kind === 'Pod' ? placeholders.pod : placeholders.name),
      namespace: isClusterScoped(each.kind) ? '' : (each.namespace ?? shared),
    }))
  })
}

function joined(sightings: readonly [NamedSighting, ...NamedSighting[]]): Entry {
  const events: EventRow[] = []
  for (const each of sightings) append(events, each.events)
  const sorted = sightings.toSorted((a, b) => a.detail - b.detail)
  const entry = sorted.reduce(overlaid)
  // The description of a workload can count pods that run but are not ready, so there any problem counts.
  const state = sorted.findLast((each) => each.problem || (each.isWorking && entry.kind === 'Pod')) ?? entry
  return {
    ...entry,
    events,
    problem: state?.problem,
    isWorking: state?.isWorking ?? false,
    isWhole: sightings.some((each) => each.isWhole),
    isPrinted: entry.detail > details.events,
  }
}

/** Returns the fields of both, with those of `top` where both have a value. */
function overlaid<T>(bottom: T, top: T): T {
  if (!isRecord(bottom) || !isRecord(top)) return top === undefined || (Array.isArray(top) && top.length === 0) ? (bottom ?? top) : top
  const keys = new Set([...Object.keys(bottom), ...Object.keys(top)])
  return Object.fromEntries([...keys].map((key) => [key, overlaid(bottom[key], top[key])])) as T
}
