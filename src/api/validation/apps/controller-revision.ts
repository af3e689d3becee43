/** Validates ControllerRevisions (apps/v1). */
import type { ControllerRevision } from '../../types/apps-v1.js'
import { immutableField } from '../core/workload-template.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'

function revisionFaults(faults: FieldErrors, { data, revision }: ControllerRevision): void {
  faults.nonNegative('revision', revision)
  if (data === undefined || data === null) faults.required('data', 'data is mandatory')
  else if (typeof data !== 'object' || Array.isArray(data)) faults.required('data', 'data must be a valid JSON object')
}

export const controllerRevisionRules: KindRules<ControllerRevision> = {
  create: revisionFaults,
  update(faults, revision, old) {
    faults.nonNegative('revision', revision.revision)
    immutableField(faults, 'data', revision.data, old.data)
  },
}
