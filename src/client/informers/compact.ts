/** Reduces the memory of the objects in an informer's cache, and with it the time that garbage collection takes. */
import type { KubeObject } from '../../api/object.js'
import { ownMember } from '../../api/same-json.js'

/**
 * Returns a transform that drops managedFields, which are often half of an object. An update that omits them leaves them unchanged.
 *
 * It also makes each object share its equal parts with the previous one of its kind. The replicas of a workload arrive together and
 * differ in only a few fields. As always, the cached objects must not be changed.
 */
export function compactObjects(): (object: KubeObject) => void {
  const previous = new Map<string | undefined, KubeObject>()
  return (object) => {
    if (isCompacted(object)) return
    object.metadata.managedFields = undefined
    shared(object, previous.get(object.kind))
    previous.set(object.kind, object)
  }
}

/** Returns whether another component of this process has compacted the object. Parsed JSON never has a member that is undefined. */
function isCompacted({ metadata }: KubeObject): boolean {
  return metadata.managedFields === undefined && Object.hasOwn(metadata, 'managedFields')
}

type Members = Record<string, unknown>

/** Returns `like` if it equals `value`, including the order of fields. Otherwise replaces the equal parts of `value` and returns it. */
function shared(value: unknown, like: unknown): unknown {
  // Equal strings can still be two copies in memory.
  if (Object.is(value, like)) return like
  if (typeof value !== 'object' || typeof like !== 'object' || value === null || like === null) return value
  if (Array.isArray(value)) return Array.isArray(like) ? sharedItems(value, like) : value
  return Array.isArray(like) ? value : sharedMembers(value as Members, like as Members)
}

function sharedItems(items: unknown[], like: readonly unknown[]): readonly unknown[] {
  let isEqual = items.length === like.length
  for (let i = 0; i < items.length && i < like.length; i++) {
    items[i] = shared(items[i], like[i])
    isEqual &&= items[i] === like[i]
  }
  return isEqual ? like : items
}

function sharedMembers(members: Members, like: Members): Members {
  const likeNames = Object.keys(like)
  let count = 0
  let isEqual = true
  for (const name in members) {
    const other = ownMember(like, name)
    const member = shared(members[name], other)
    if (member === other) members[name] = member
    isEqual &&= member === other && name === likeNames[count++]
  }
  return isEqual && count === likeNames.length ? like : members
}
