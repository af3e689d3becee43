/**
 * Assigns a frontend's endpoints to the slots of the endpoint map. An endpoint keeps its slot if possible, so removing one of a thousand
 * changes only two slots.
 */
export function slotsOf(current: readonly string[], wanted: readonly string[]): readonly string[] {
  if (current.length === wanted.length && wanted.every((address, slot) => current[slot] === address)) return current
  const missing = new Set(wanted)
  const slots: (string | undefined)[] = wanted.map((_, slot) => {
    const address = current[slot]
    return address !== undefined && missing.delete(address) ? address : undefined
  })
  const rest = missing.values()
  return slots.map((address) => address ?? (rest.next().value as string))
}
