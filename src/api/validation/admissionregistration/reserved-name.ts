/** This name suffix is reserved for admission configurations that the API server loads from files (KEP-5793). */
import type { KubeObject } from '../../object.js'
import type { FieldErrors } from '../field-errors.js'

const suffix = '.static.k8s.io'
const reserved = `names ending with "${suffix}" are reserved for static manifest-based configurations and cannot be managed via the API`

/** Rejects a reserved name for a new object. */
export function validateUnreservedName(errors: FieldErrors, name = ''): void {
  if (name.endsWith(suffix)) errors.invalid('metadata.name', name, reserved)
}

/** Returns the warning for an update of an object that was created before its name was reserved. */
export const reservedNameWarnings = ({ metadata: { name = '' } }: KubeObject): string[] =>
  name.endsWith(suffix) ? [`metadata.name: ${reserved}`] : []
