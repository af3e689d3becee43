/**
 * Assigns a frontend's endpoints to the slots of the endpoint map. An endpoint keeps its slot if possible, so removing one of a thousand
 * changes only two slots.
 */
export function slotsOf(shown: readonly string[], wanted: readonly string[]): readonly string[] {
  if (shown.length === wanted.length && wanted.every((address, slot) => shown[slot] === address)) return shown
  const missing = new Set(wanted)
  const slots: (string | undefined)[] = wanted.map((_, slot) => {
    const address = shown[slot]
    return address !== undefined && missing.delete(address) ? address : undefined
  })
  const rest = missing.values()
  return slots.map((address) => address ?? (rest.next().value as string))
}
