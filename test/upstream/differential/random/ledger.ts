/** Matches differences with the ledger of known differences, and groups the duplicates among the others. */
import type { Difference } from './compare.js'
import { describeStep, type Step } from './step.js'

/** An entry lists a difference only if all its patterns match. */
export interface KnownDifference {
  /** Matches the step's resource, such as `apps/v1/deployments/scale`. */
  readonly resource: RegExp
  readonly summary: RegExp
  readonly detail?: RegExp
  /** Matches the request as the report prints it. */
  readonly request?: RegExp
  /** Matches that request or an earlier one of the sequence, for a difference that stored content can cause. */
  readonly history?: RegExp
  /** Checks a relation between the request and the difference, which no pattern can express. */
  readonly when?: (step: Step, difference: Difference) => boolean
  readonly reason: string
}

/** Also tries the operations of a JSON patch in the form of fields, so that one pattern serves all types of writes. */
export function matches(pattern: RegExp, step: Step): boolean {
  const text = describeStep(step)
  const asFields = text.replace(/\/(\w+)\/(?:\d+|-)","value":/g, '/"$1":[').replace(/\/([^"/]+)","value":/g, '/"$1":')
  return pattern.test(text) || pattern.test(asFields)
}

/** The last of the steps has the difference. */
export function entryFor(ledger: readonly KnownDifference[], steps: readonly Step[], difference: Difference): KnownDifference | undefined {
  const step = steps.at(-1)
  return ledger.find(
    ({ resource, summary, detail, request, history, when }) =>
      step &&
      resource.test(step.resource) &&
      summary.test(difference.summary) &&
      (detail?.test(difference.detail) ?? true) &&
      (!request || matches(request, step)) &&
      (when?.(step, difference) ?? true) &&
      (!history || steps.some((each) => matches(history, each))),
  )
}

/** Returns the same key for the same difference in any version, and for a difference in a pod template or in metadata in any kind. */
export function groupOf({ resource }: Step, { summary }: Difference): string {
  const shared = summary.replace(/(spec\.jobTemplate\.)?(spec\.)?template\.spec\./, 'spec.')
  if (shared !== summary || /^v1\/pods\b/.test(resource)) return `pods: ${shared}`
  return /[ .]metadata\.(?!managedFields|generation)/.test(summary) ? summary : `${/v\d\w*\/(\w+)/.exec(resource)?.[1]}: ${summary}`
}
