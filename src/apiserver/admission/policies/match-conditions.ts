/** Evaluates matchConditions (KEP-3716). All must be true, and a false condition takes precedence over an error. */
import { aggregateText } from '../../../base/errors.js'
import type { Program } from '../../../api/cel/environment.js'
import { compileExpression } from '../../../api/cel/kubernetes/admission.js'
import type { Environment } from '../../../api/cel/environment.js'
import { boolType } from '../../../api/cel/types.js'
import { CelError, type CelValue } from '../../../api/cel/values.js'
import type { MatchCondition } from '../../../api/types/admissionregistration-v1.js'
import type { AdmissionEvaluation } from './evaluation.js'

/** The total cost budget for the conditions of one policy or webhook. */
export const matchConditionsBudget = 2_500_000

export interface CompiledCondition {
  readonly expression: string
  readonly program: Program | string
}

export type ConditionOutcome = { readonly matches: boolean } | { readonly error: string }

export function compileConditions(conditions: readonly MatchCondition[] = [], environment: Environment): CompiledCondition[] {
  return conditions.map(({ expression }) => {
    const compiled = compileExpression(environment, expression, [boolType])
    return { expression, program: 'program' in compiled ? compiled.program : compiled.error }
  })
}

export function evaluateConditions(
  conditions: readonly CompiledCondition[],
  evaluation: AdmissionEvaluation,
  values: Readonly<Record<string, CelValue>>,
): ConditionOutcome {
  const errors: string[] = []
  for (const { expression, program } of conditions) {
    const value = typeof program === 'string' ? new CelError(program) : evaluation.evaluate(program, values)
    if (value === false) return { matches: false }
    if (value !== true)
      errors.push(`expression '${expression}' resulted in error: ${value instanceof CelError ? value.message : 'the result is not a bool'}`)
  }
  if (errors.length === 0) return { matches: true }
  return { error: aggregateText(errors) }
}
