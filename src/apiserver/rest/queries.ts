import { type FieldError, invalid, type StatusError } from '../../api/status.js'

export type OptionsKind = 'CreateOptions' | 'UpdateOptions' | 'PatchOptions' | 'DeleteOptions' | 'ListOptions'

/** Parses a boolean query parameter. Any value except "0" and "false" is true, including an empty one. */
export function isFlagSet(value: string | null): boolean {
  return value !== null && value !== '0' && value.toLowerCase() !== 'false'
}

/** Returns a 422 Invalid error for query options. */
export function invalidQuery(kind: OptionsKind, ...errors: readonly FieldError[]): StatusError {
  return invalid({ group: 'meta.k8s.io', kind }, '', errors)
}

const byVerb: Readonly<Record<string, OptionsKind>> = { create: 'CreateOptions', update: 'UpdateOptions', patch: 'PatchOptions' }

/** The options kind of a request's verb. */
export function optionsKind(verb: string): OptionsKind {
  return byVerb[verb] ?? 'DeleteOptions'
}
