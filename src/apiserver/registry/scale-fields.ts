/**
 * Maps the ownership of the replicas field between an object's managedFields and those of its Scale. As upstream, entries that are added
 * through the Scale have no time.
 */
import { hasPath, setOfPath } from '../../api/structured-merge/field-tree.js'
import { distinct, fieldsOf, managerId, sorted, without } from '../../api/structured-merge/managed-fields.js'
import type { ManagedFieldsEntry } from '../../api/types/meta-v1.js'
import { scaleVersion } from './field-ownership.js'

/**
 * Returns the path of the replicas field in a version. The path is empty if there is no such field, and undefined for an unknown version.
 */
export type ReplicasPath = (apiVersion: string) => readonly string[] | undefined

export const replicasInScale: readonly string[] = ['f:spec', 'f:replicas']

export function scaleEntries(entries: readonly ManagedFieldsEntry[], pathOf: ReplicasPath): ManagedFieldsEntry[] {
  return distinct(entries).flatMap((entry) =>
    owns(entry, pathOf) ? [{ ...entry, apiVersion: scaleVersion, fieldsV1: setOfPath(replicasInScale) }] : [],
  )
}

function owns(entry: ManagedFieldsEntry, pathOf: ReplicasPath): boolean {
  const path = pathOf(entry.apiVersion ?? '')
  return path !== undefined && hasPath(fieldsOf(entry), path)
}

/**
 * Merges a Scale's entries (`ofScale`) back into its parent's. `apiVersion` is the parent's version in the request. An Update manager is
 * identified by its version too, so it gets a separate entry even if it owned the field before.
 */
export function parentEntries(
  entries: readonly ManagedFieldsEntry[],
  ofScale: readonly ManagedFieldsEntry[],
  pathOf: ReplicasPath,
  apiVersion: string,
): ManagedFieldsEntry[] {
  const now = new Map(ofScale.filter((entry) => hasPath(fieldsOf(entry), replicasInScale)).map((entry) => [managerId(entry), entry]))
  const managers = new Set(ofScale.map(managerId))
  const kept = distinct(entries).flatMap((entry) => {
    const path = pathOf(entry.apiVersion ?? '')
    if (!path) return []
    if (!hasPath(fieldsOf(entry), path)) return [entry]
    // As upstream, a manager keeps the replicas while it owns any field of the Scale.
    now.delete(managerId(entry))
    if (managers.has(managerId(entry))) return [entry]
    const left = without(fieldsOf(entry), setOfPath(path))
    return left ? [{ ...entry, fieldsV1: left }] : []
  })
  const path = pathOf(apiVersion) ?? replicasInScale
  const added = [...now.values()].map(({ time: _, ...entry }) => ({ ...entry, apiVersion, fieldsV1: setOfPath(path) }))
  return sorted([...kept, ...added])
}
