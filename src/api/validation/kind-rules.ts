import type { FieldErrors } from './field-errors.js'

/**
 * The validation rules of one kind in its storage version, exported by api/validation/<group>/<kind>.ts. Common metadata is validated
 * separately. The rules are pure. `object` has its defaults and server-set fields, and `old` is the stored object.
 */
export interface KindRules<T> {
  create(errors: FieldErrors, object: T): void
  /** Validates an update completely, including the create rules if upstream repeats them. */
  update(errors: FieldErrors, object: T, old: T): void
  /** Validates an update of the status subresource. */
  status?(errors: FieldErrors, object: T, old: T): void
  /** Returns warnings about likely mistakes. `old` is undefined on create. */
  warnings?(object: T, old: T | undefined): string[]
  /** Returns warnings for the status subresource, which users sometimes edit manually. */
  statusWarnings?(object: T): string[]
  /** Validates PUT and PATCH on other subresources that take the kind itself. */
  readonly subresources?: Readonly<Record<string, (errors: FieldErrors, object: T, old: T) => void>>
}

/** Returns rules that validate creates and updates in the same way. */
export function sameRules<T>(rule: (errors: FieldErrors, object: T) => void): KindRules<T> {
  return { create: rule, update: (errors, object) => rule(errors, object) }
}
