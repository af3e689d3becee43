/** Validates ControllerRevisions (apps/v1). */
import type { ControllerRevision } from '../../types/apps-v1.js'
import { immutableField } from '../core/workload-template.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'

function validateRevision(errors: FieldErrors, { data, revision }: ControllerRevision): void {
  errors.nonNegative('revision', revision)
  if (data === undefined || data === null) errors.required('data', 'data is mandatory')
  else if (typeof data !== 'object' || Array.isArray(data)) errors.required('data', 'data must be a valid JSON object')
}

export const controllerRevisionRules: KindRules<ControllerRevision> = {
  create: validateRevision,
  update(errors, revision, old) {
    errors.nonNegative('revision', revision.revision)
    immutableField(errors, 'data', revision.data, old.data)
  },
}
