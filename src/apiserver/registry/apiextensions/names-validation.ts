import type { CustomResourceDefinitionNames } from '../../../api/types/apiextensions-v1.js'
import { FieldErrors } from '../../../api/validation/field-errors.js'
import { mustBeLabel1035 } from '../../../api/validation/names.js'

type Names = Partial<CustomResourceDefinitionNames>

const required = ['plural', 'singular', 'kind', 'listKind'] as const

export function requiredNames(errors: FieldErrors, path: string, names: Names = {}): void {
  for (const name of required) if (!names[name]) errors.required(`${path}.${name}`)
}

/** Validates spec.names or status.acceptedNames. Each name that is set must be a DNS label. */
export function validateNames(errors: FieldErrors, path: string, names: Names = {}): void {
  const { plural, singular, kind, listKind, shortNames, categories } = names
  if (plural) mustBeLabel1035(errors, `${path}.plural`, plural)
  if (singular) mustBeLabel1035(errors, `${path}.singular`, singular)
  validateKind(errors, `${path}.kind`, kind)
  validateKind(errors, `${path}.listKind`, listKind)
  for (const [i, name] of (shortNames ?? []).entries()) mustBeLabel1035(errors, `${path}.shortNames[${i}]`, name)
  if (kind && kind === listKind) errors.invalid(`${path}.listKind`, listKind, 'kind and listKind may not be the same')
  for (const [i, name] of (categories ?? []).entries()) mustBeLabel1035(errors, `${path}.categories[${i}]`, name)
}

function validateKind(errors: FieldErrors, path: string, kind: string | undefined): void {
  if (!kind) return
  const inner = new FieldErrors()
  mustBeLabel1035(inner, path, kind.toLowerCase())
  if (inner.count === 0) return
  const why = inner.list.map(({ detail }) => detail).join(',')
  errors.invalid(path, kind, `may have mixed case, but should otherwise match: ${why}`)
}
