import type { Field } from '../schema/schema.js'

/** A message field is either a regular field or an inlined Go struct, which is always encoded as a nested message. */
export type Tagged =
  | { readonly tag: number; readonly field: Field; readonly inlined?: never }
  | { readonly tag: number; readonly field?: never; readonly inlined: readonly Field[] }

/** Returns the fields in tag order. `depth` is the number of tag path elements already consumed. */
export function fieldsByTag(fields: readonly Field[], depth: number): Tagged[] {
  const found: Tagged[] = []
  const inlined = new Map<number, Field[]>()
  for (const field of fields) {
    const tag = field.tag[depth]
    if (tag === undefined) continue
    if (field.tag.length === depth + 1) found.push({ tag, field })
    else inlined.set(tag, [...(inlined.get(tag) ?? []), field])
  }
  for (const [tag, group] of inlined) found.push({ tag, inlined: group })
  return found.sort((a, b) => a.tag - b.tag)
}
