/**
 * Records the fields that the decoder dropped because they were empty lists or maps. Go keeps them, and reflect.DeepEqual distinguishes
 * them from nil. Objects read from storage never have such fields.
 */
const emptied = new WeakMap<object, string[]>()
/** Skips the search until a field has been recorded. Go clients never send such fields. */
let isKnown = false

export function noteEmptied(struct: object, member: string): void {
  const members = emptied.get(struct)
  if (members) members.push(member)
  else emptied.set(struct, [member])
  isKnown = true
}

/** Lets fields count as omitted from now on, such as those that Go's defaulting never leaves nil. */
export function forgetEmptied(struct: object, members: readonly string[]): void {
  const others = emptied.get(struct)?.filter((member) => !members.includes(member))
  if (others) emptied.set(struct, others)
}

/** Returns whether the value is unset or an empty list or map. */
export function isUnsetOrEmpty(value: unknown): boolean {
  return value === undefined || value === null || (typeof value === 'object' && Object.keys(value).length === 0)
}

/** Returns whether the field was sent empty and has not been defaulted since. */
export function wasEmptied(struct: object, member: string): boolean {
  return emptied.get(struct)?.includes(member) === true && isUnsetOrEmpty((struct as Record<string, unknown>)[member])
}

/** Returns whether Go would find the field not nil, which includes a list or map that was sent empty. */
export function isNonNil<Struct extends object>(struct: Struct, member: keyof Struct & string): boolean {
  return (struct[member] ?? null) !== null || wasEmptied(struct, member)
}

export function holdsEmptied(value: unknown): boolean {
  if (!isKnown || typeof value !== 'object' || value === null) return false
  if (emptied.get(value)?.some((member) => wasEmptied(value, member))) return true
  for (const name in value) if (holdsEmptied((value as Record<string, unknown>)[name])) return true
  return false
}

/** Returns whether a list inside the value holds an emptied field. */
export function holdsEmptiedInList(value: unknown): boolean {
  if (!isKnown || typeof value !== 'object' || value === null) return false
  return Array.isArray(value) ? holdsEmptied(value) : Object.values(value).some(holdsEmptiedInList)
}
