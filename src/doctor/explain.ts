/** Describes the checks for `quorate doctor --list` and `--explain`. */
import { QuorateError } from '../base/errors.js'
import type { Check, Explanation } from './findings/check.js'
import { checks } from './checks/checks.js'
import { isMisspelled } from './checks/network/nearest-workload.js'
import { plainLogs } from './files/plain-logs/plain-logs.js'
import { accessChecks } from './run/doctor.js'
import { hostChecks } from './host/checks.js'
import { probeChecks } from './probe/probe.js'

export type CheckSummary = Pick<Check, 'id' | 'area' | 'title'>

const allChecks = [...checks, ...hostChecks, ...probeChecks, ...accessChecks, plainLogs]

/** Every check that can report a finding. */
export const checkSummaries: readonly CheckSummary[] = allChecks.map(({ id, area, title }) => ({ id, area, title }))

/** Throws QuorateError TargetUnknown, which suggests similar IDs, if no check has this ID. */
export function explain(id: string): CheckSummary & Explanation {
  const check = allChecks.find((each) => each.id === id)
  if (check) return { id, area: check.area, title: check.title, ...check.explanation }
  const similar = similarIds(id.toLowerCase())
  throw new QuorateError('TargetUnknown', `no check has the ID "${id}"`, {
    remedy: `${similar.length > 0 ? `Did you mean ${similar.join(', ')}? ` : ''}Run \`quorate doctor --list\` to list the checks.`,
  })
}

const similarMax = 5

function similarIds(wanted: string): readonly string[] {
  const letters = (text: string) => text.replace(/[^a-z]/g, '')
  const contains = (whole: string, part: string) => letters(part) !== '' && letters(whole).includes(letters(part))
  const ids = checkSummaries.map(({ id }) => id)
  return ids.filter((id) => isMisspelled(id, wanted) || contains(id, wanted) || contains(wanted, id)).slice(0, similarMax)
}
