/** Validates the annotations that delegate scheduling to a Workload. Upstream checks them even while its Workload gates are off. */
import { delegationAnnotations } from '../../scheduling-annotations.js'
import { type FieldErrors, immutable } from '../field-errors.js'

interface Annotated {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> }
}

const annotationOf = (object: Annotated | undefined, key: string): string | undefined => object?.metadata?.annotations?.[key]

/** Requires both delegation annotations if one is present. It accepts a pair that has not changed since `old`. */
export function validateDelegation(errors: FieldErrors, metadataPath: string, object: Annotated | undefined, old?: Annotated): void {
  if (delegationAnnotations.every((key) => annotationOf(object, key) === undefined)) return
  if (delegationAnnotations.every((key) => annotationOf(object, key) === annotationOf(old, key))) return
  const detail = `must be set to a non-empty value when ${delegationAnnotations.join(' or ')} is set`
  for (const key of delegationAnnotations) if (!annotationOf(object, key)) errors.required(`${metadataPath}.annotations[${key}]`, detail)
}

/** Rejects an update that adds, changes or removes one of the annotations `keys`. */
export function immutableAnnotations(errors: FieldErrors, keys: readonly string[], object: Annotated, old: Annotated): void {
  for (const key of keys) {
    const value = annotationOf(object, key)
    if (value !== annotationOf(old, key)) errors.invalid(`metadata.annotations[${key}]`, value ?? '', immutable)
  }
}
