import type { CustomResourceDefinitionNames } from '../../../api/types/apiextensions-v1.js'
import { FieldErrors } from '../../../api/validation/field-errors.js'
import { mustBeLabel1035 } from '../../../api/validation/names.js'

type Names = Partial<CustomResourceDefinitionNames>

const required = ['plural', 'singular', 'kind', 'listKind'] as const

export function requiredNames(faults: FieldErrors, path: string, names: Names = {}): void {
  for (const name of required) if (!names[name]) faults.required(`${path}.${name}`)
}

/** Validates spec.names or status.acceptedNames. Each name that is set must be a DNS label. */
export function namesFaults(faults: FieldErrors, path: string, names: Names = {}): void {
  const { plural, singular, kind, listKind, shortNames, categories } = names
  if (plural) mustBeLabel1035(faults, `${path}.plural`, plural)
  if (singular) mustBeLabel1035(faults, `${path}.singular`, singular)
  kindFaults(faults, `${path}.kind`, kind)
  kindFaults(faults, `${path}.listKind`, listKind)
  for (const [i, name] of (shortNames ?? []).entries()) mustBeLabel1035(faults, `${path}.shortNames[${i}]`, name)
  if (kind && kind === listKind) faults.invalid(`${path}.listKind`, listKind, 'kind and listKind may not be the same')
  for (const [i, name] of (categories ?? []).entries()) mustBeLabel1035(faults, `${path}.categories[${i}]`, name)
}

function kindFaults(faults: FieldErrors, path: string, kind: string | undefined): void {
  if (!kind) return
  const inner = new FieldErrors()
  mustBeLabel1035(inner, path, kind.toLowerCase())
  if (inner.count === 0) return
  const why = inner.list.map(({ detail }) => detail).join(',')
  faults.invalid(path, kind, `may have mixed case, but should otherwise match: ${why}`)
}
