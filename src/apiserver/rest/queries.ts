import { type FieldError, invalid, type StatusError } from '../../api/status.js'

export type OptionsKind = 'CreateOptions' | 'UpdateOptions' | 'PatchOptions' | 'DeleteOptions' | 'ListOptions'

/** A boolean of a query: whatever is not false is true, also when nothing follows its name. */
export function isFlagSet(value: string | null): boolean {
  return value !== null && value !== '0' && value.toLowerCase() !== 'false'
}

/** A query parameter that the options' own validation refuses (422 Invalid with a cause). */
export function invalidQuery(kind: OptionsKind, ...faults: readonly FieldError[]): StatusError {
  return invalid({ group: 'meta.k8s.io', kind }, '', faults)
}

const byVerb: Readonly<Record<string, OptionsKind>> = { create: 'CreateOptions', update: 'UpdateOptions', patch: 'PatchOptions' }

/** The options kind of a request's verb. */
export function optionsKind(verb: string): OptionsKind {
  return byVerb[verb] ?? 'DeleteOptions'
}
