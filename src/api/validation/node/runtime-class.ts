/** RuntimeClasses (node.k8s.io/v1). */
import { repeatedIndexes } from '../../lists.js'
import type { RuntimeClass } from '../../types/node-v1.js'
import { validateTolerations } from '../core/scheduling-rules.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel, mustBeLabels } from '../names.js'
import { validateRequirements } from '../resources.js'
import { labelAdvice } from '../warnings.js'

function validateClass(errors: FieldErrors, { handler = '', overhead, scheduling }: RuntimeClass): void {
  if (handler === '') errors.required('handler')
  else mustBeLabel(errors, 'handler', handler)
  if (overhead?.podFixed) validateRequirements(errors, 'overhead', { limits: overhead.podFixed })
  if (!scheduling) return
  mustBeLabels(errors, 'scheduling.nodeSelector', scheduling.nodeSelector)
  const tolerations = scheduling.tolerations ?? []
  validateTolerations(errors, 'scheduling.tolerations', tolerations)
  // Tolerations that differ only in tolerationSeconds are duplicates.
  const keys = tolerations.map(({ key = '', operator = '', value = '', effect = '' }) => JSON.stringify([key, operator, value, effect]))
  for (const i of repeatedIndexes(keys)) errors.duplicate(`scheduling.tolerations[${i}]`, tolerations[i])
}

export const runtimeClassRules: KindRules<RuntimeClass> = {
  create: validateClass,
  update(errors, one, old) {
    validateClass(errors, one)
    if (one.handler !== old.handler) errors.invalid('handler', one.handler, immutable)
  },
  warnings: ({ scheduling }) => Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) => labelAdvice('scheduling.nodeSelector', key)),
}
