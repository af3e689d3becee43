/** Runs a set of checks, and collects what they find and what they could not check. */
import { StatusError } from '../../api/status.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { ConnectionError } from '../../client/client.js'
import type { Check, Finding, Found } from './check.js'
import type { NotChecked } from '../reads/cluster-view.js'
import { isOutOfReach } from '../reads/out-of-reach.js'
import { PartlyChecked } from './partly-checked.js'
import { clipped } from '../objects/text.js'

/** The findings of a set of checks, before root causes are separated from effects. */
export interface Examination {
  readonly found: readonly Found[]
  readonly notChecked: readonly NotChecked[]
  readonly checked: number
  /** True if essential checks could not run, so that a lack of findings proves nothing. */
  readonly isIncomplete: boolean
  readonly isTrafficTried?: boolean
}

/**
 * Runs the checks concurrently and collects their findings in the order of the checks. A check that fails is listed in `notChecked`, even
 * if it has a bug.
 */
export async function examine<C>(checks: readonly Check<C>[], context: C): Promise<Examination> {
  return combined(await Promise.all(checks.map((check) => examineOne(check, context))))
}

/** Returns the findings, gaps and counts of several examinations as one. */
export function combined(results: readonly Examination[]): Examination {
  return {
    found: results.flatMap(({ found }) => found),
    notChecked: results.flatMap(({ notChecked }) => notChecked),
    checked: results.reduce((sum, { checked }) => sum + checked, 0),
    isIncomplete: results.some(({ isIncomplete }) => isIncomplete),
  }
}

async function examineOne<C>({ id, area, run }: Check<C>, context: C): Promise<Examination> {
  const labeled = (findings: readonly Finding[]) => findings.map((finding) => ({ ...finding, check: id, area }))
  try {
    return { found: labeled(await run(context)), notChecked: [], checked: 1, isIncomplete: false }
  } catch (error) {
    const { why, isIncomplete } = failureOf(error)
    const found = error instanceof PartlyChecked ? labeled(error.findings) : []
    return { found, notChecked: [{ check: id, why: clipped(why) }], checked: 0, isIncomplete }
  }
}

/** Treats every error or bug as one that may hide a failure, except a missing permission and a read that an older bundle lacks. */
function failureOf(error: unknown): { readonly why: string; readonly isIncomplete: boolean } {
  if (error instanceof StatusError) return { why: whyNot(error), isIncomplete: !isOutOfReach(error) }
  if (error instanceof ConnectionError) return { why: error.message, isIncomplete: true }
  if (error instanceof QuorateError && (error.code === 'EtcdUnreachable' || error.code === 'HostUnreadable'))
    return { why: error.message, isIncomplete: error instanceof PartlyChecked && error.isIncomplete }
  return { why: `the check failed unexpectedly: ${messageOf(error)}`, isIncomplete: true }
}

function whyNot({ message, reason, status }: StatusError): string {
  return reason === 'Forbidden' && status.details?.kind ? `no permission to read ${status.details.kind}` : message
}
