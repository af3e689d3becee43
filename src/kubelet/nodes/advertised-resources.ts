/** Keeps a Node's allocatable resources in step with the resources that other clients patch into its capacity. */
import type { Node } from '../../api/types/core-v1.js'
import { isExtendedResource } from '../../api/validation/resources.js'
import type { NodeRecord } from './node-record.js'

/** Returns the merge patch that `status.allocatable` needs, or undefined if it is up to date. */
export function advertisedResourcesPatch(
  { description, registers }: NodeRecord,
  { status }: Node,
): Record<string, string | null> | undefined {
  const { capacity = {}, allocatable = {} } = status ?? {}
  const ownResources = [description.capacity, description.allocatable, description.extended?.().capacity]
  const changed = Object.keys({ ...capacity, ...allocatable }).filter((name) => {
    if (capacity[name] === allocatable[name]) return false
    // A user-created Node keeps the allocatable amounts that it has.
    if (!registers) return allocatable[name] === undefined && isExtendedResource(name)
    if (ownResources.some((own) => own?.[name] !== undefined)) return false
    // As upstream, only an extended resource is removed together with its capacity.
    return capacity[name] !== undefined || isExtendedResource(name)
  })
  return changed.length > 0 ? Object.fromEntries(changed.map((name) => [name, capacity[name] ?? null])) : undefined
}
