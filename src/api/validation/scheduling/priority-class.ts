/** PriorityClasses (scheduling.k8s.io/v1). */
import type { PriorityClass } from '../../types/scheduling-v1.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'

const policies = new Set(['Never', 'PreemptLowerPriority'])
const userValueMax = 1_000_000_000
/** The built-in priority classes. */
const system: Readonly<Record<string, number>> = { 'system-cluster-critical': 2_000_000_000, 'system-node-critical': 2_000_001_000 }

function systemClassError(name: string, value: number, globalDefault: boolean): string | undefined {
  const known = Object.hasOwn(system, name) ? system[name] : undefined
  if (known === undefined) return `${name} is not a known system priority class`
  if (known !== value) return `value of ${name} PriorityClass must be ${known}`
  return globalDefault ? `globalDefault of ${name} PriorityClass must be false` : undefined
}

export const priorityClassRules: KindRules<PriorityClass> = {
  create(errors: FieldErrors, { metadata, value = 0, globalDefault = false, preemptionPolicy }) {
    const name = metadata.name ?? ''
    if (name.startsWith('system-')) {
      const problem = systemClassError(name, value, globalDefault)
      if (problem)
        errors.forbidden('metadata.name', `priority class names with 'system-' prefix are reserved for system use only. error: ${problem}`)
    } else if (value > userValueMax) errors.forbidden('value', `maximum allowed value of a user defined priority is ${userValueMax}`)
    if (preemptionPolicy !== undefined) errors.word('preemptionPolicy', preemptionPolicy, policies)
  },
  update(errors, one, old) {
    if (one.value !== old.value) errors.invalid('value', one.value ?? 0, immutable)
    if (one.preemptionPolicy !== old.preemptionPolicy) errors.invalid('preemptionPolicy', one.preemptionPolicy ?? null, immutable)
  },
}
