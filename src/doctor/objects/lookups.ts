/** Finds objects in the lists of a snapshot. Each list is indexed on first use, so that large clusters take linear time. */
import { groupBy } from '../../api/lists.js'
import type { KubeObject } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import { type Subject, subjectOf, subjectText } from './subject.js'
import { andMore } from './text.js'

type Lookup = <T extends KubeObject>(list: readonly T[] | undefined, key: string | undefined) => readonly T[]

function lookupBy(keyOf: (object: KubeObject) => string | undefined): Lookup {
  const indexes = new WeakMap<object, ReadonlyMap<string | undefined, readonly KubeObject[]>>()
  return <T extends KubeObject>(list: readonly T[] | undefined, key: string | undefined): readonly T[] => {
    if (!list || key === undefined) return []
    if (!indexes.has(list)) indexes.set(list, groupBy(list, keyOf))
    return (indexes.get(list)?.get(key) ?? []) as readonly T[]
  }
}

/** Returns the objects whose controller has this UID. */
export const controlledBy: Lookup = lookupBy((object) => controllerOf(object)?.uid)
export const inNamespace: Lookup = lookupBy(({ metadata }) => metadata.namespace)
const withKey: Lookup = lookupBy(({ metadata: { namespace = '', name } }) => `${namespace}/${name}`)

export function named<T extends KubeObject>(list: readonly T[] | undefined, name: string | undefined, namespace = ''): T | undefined {
  return withKey(list, name && `${namespace}/${name}`)[0]
}

/** Returns the object's controller, or the object itself if it has none. */
export function ownerOf(kind: string, object: KubeObject): Subject {
  const owner = controllerOf(object)
  return owner ? { ...subjectOf(owner.kind, object), name: owner.name } : subjectOf(kind, object)
}

export interface Entry<T = KubeObject> {
  readonly subject: Subject
  readonly object: T
}

/** Pairs each object with its subject. The keys of `lists` are kinds, and an unknown list adds no entry. */
export function entriesIn<T extends KubeObject = KubeObject>(
  lists: Record<string, readonly NoInfer<T>[] | undefined>,
): readonly Entry<T>[] {
  return Object.entries(lists).flatMap(([kind, list = []]) => list.map((object) => ({ object, subject: subjectOf(kind, object) })))
}

/** Returns a description such as "Widget shop/a and 2 more". */
export const entriesText = (entries: readonly [Entry, ...Entry[]]): string => subjectText(entries[0].subject) + andMore(entries)
