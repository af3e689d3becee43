/** Evaluates a ResourceClaim's matchAttribute and distinctAttribute constraints. A single value counts as a list of one (KEP-5491). */
import type { DeviceConstraint } from '../../../api/types/resource-v1.js'
import type { PooledDevice } from './pools.js'
import { lookUpQualified } from './qualified-names.js'
import type { ChosenDevice } from './result.js'

/** Returns whether the constraint still holds after adding the device. Matching devices all share a value, and distinct ones share none. */
export function satisfiesConstraint(
  { requests, matchAttribute, distinctAttribute }: DeviceConstraint,
  request: string,
  candidate: PooledDevice,
  chosen: readonly ChosenDevice[],
): boolean {
  const concerns = (name: string) => !requests?.length || requests.includes(name) || requests.includes(name.split('/')[0] as string)
  if (!concerns(request)) return true
  const attribute = matchAttribute ?? distinctAttribute ?? ''
  const values = valuesOf(candidate, attribute)
  if (values.length === 0) return false
  const others = chosen.filter((each) => concerns(each.request)).map((each) => valuesOf(each, attribute))
  if (matchAttribute) return values.some((value) => others.every((other) => other.includes(value)))
  return !values.some((value) => others.some((other) => other.includes(value)))
}

/** Returns the attribute's values with their type, because values of different types are never equal. */
function valuesOf({ device, slice }: PooledDevice, name: string): string[] {
  const attribute = lookUpQualified(device.attributes ?? {}, name, slice.spec.driver) ?? {}
  const { bool, int, string, version, bools, ints, strings, versions } = attribute
  return [
    ...listOf(bool, bools).map((value) => `bool ${value}`),
    ...listOf(int, ints).map((value) => `int ${value}`),
    ...listOf(string, strings).map((value) => `string ${value}`),
    // Semantic versions are equal if only their build metadata differs.
    ...listOf(version, versions).map((value) => `version ${value.split('+')[0]}`),
  ]
}

function listOf<T>(single: T | undefined, list: readonly T[] = []): readonly T[] {
  return single === undefined ? list : [single]
}
