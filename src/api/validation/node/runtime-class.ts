/** RuntimeClasses (node.k8s.io/v1). */
import { repeatedIndexes } from '../../lists.js'
import type { RuntimeClass } from '../../types/node-v1.js'
import { tolerationsFaults } from '../core/scheduling-rules.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel, mustBeLabels } from '../names.js'
import { requirementsFaults } from '../resources.js'
import { labelAdvice } from '../warnings.js'

function classFaults(faults: FieldErrors, { handler = '', overhead, scheduling }: RuntimeClass): void {
  if (handler === '') faults.required('handler')
  else mustBeLabel(faults, 'handler', handler)
  if (overhead?.podFixed) requirementsFaults(faults, 'overhead', { limits: overhead.podFixed })
  if (!scheduling) return
  mustBeLabels(faults, 'scheduling.nodeSelector', scheduling.nodeSelector)
  const tolerations = scheduling.tolerations ?? []
  tolerationsFaults(faults, 'scheduling.tolerations', tolerations)
  // Tolerations that differ only in tolerationSeconds are duplicates.
  const keys = tolerations.map(({ key = '', operator = '', value = '', effect = '' }) => JSON.stringify([key, operator, value, effect]))
  for (const i of repeatedIndexes(keys)) faults.duplicate(`scheduling.tolerations[${i}]`, tolerations[i])
}

export const runtimeClassRules: KindRules<RuntimeClass> = {
  create: classFaults,
  update(faults, one, old) {
    classFaults(faults, one)
    if (one.handler !== old.handler) faults.invalid('handler', one.handler, immutable)
  },
  warnings: ({ scheduling }) => Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) => labelAdvice('scheduling.nodeSelector', key)),
}
