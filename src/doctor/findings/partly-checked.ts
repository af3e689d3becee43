import { messageOf, QuorateError } from '../../base/errors.js'
import type { Check, Finding } from './check.js'
import { isOutOfReach } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'

/** The result of a check that could not read everything. Its findings are reported, and the check is also listed as not checked. */
export class PartlyChecked extends QuorateError {
  readonly findings: readonly Finding[]
  /** True if the reason is a failure, not a lack of permission, so that it may hide a problem. */
  readonly isIncomplete: boolean

  constructor(why: string, findings: readonly Finding[], isIncomplete = false) {
    super('HostUnreadable', why)
    this.findings = findings
    this.isIncomplete = isIncomplete
  }
}

/** Returns the findings. If one of the lists is unknown, it also has the check reported as partly checked. */
export function unlessUnknown(findings: readonly Finding[], lists: Readonly<Record<string, unknown>>): readonly Finding[] {
  const unknown = Object.keys(lists).filter((kind) => !lists[kind])
  if (unknown.length > 0) throw new PartlyChecked(`cannot read ${unknown.join(', ').toLowerCase()}`, findings)
  return findings
}

/** Collects the findings about several objects. If the data for one is out of reach, the others are still reported. */
export async function gathered(inspections: readonly Promise<Finding | readonly Finding[] | undefined>[]): Promise<readonly Finding[]> {
  const results = await Promise.allSettled(inspections)
  const findings = results.flatMap((each) => (each.status === 'fulfilled' && each.value) || [])
  const errors: unknown[] = results.flatMap((each) => (each.status === 'rejected' ? [each.reason] : []))
  if (errors.length === 0) return findings
  const error = errors.find((each) => !isOutOfReach(each)) ?? errors[0]
  throw findings.length > 0 && isOutOfReach(error) ? new PartlyChecked(messageOf(error), findings) : error
}

/** Returns the same check with each finding changed, including those of a partial result. */
export function amended(check: Check, change: (finding: Finding, cluster: Snapshot) => Partial<Finding>): Check {
  async function run(cluster: Snapshot): Promise<readonly Finding[]> {
    const changed = (finding: Finding): Finding => ({ ...finding, ...change(finding, cluster) })
    try {
      return (await check.run(cluster)).map(changed)
    } catch (error) {
      throw error instanceof PartlyChecked ? new PartlyChecked(error.message, error.findings.map(changed), error.isIncomplete) : error
    }
  }
  return { ...check, run }
}
