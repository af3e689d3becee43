/** Compares the diagnosis of redacted data with that of the cluster, so that a bundle neither invents a cause nor loses one silently. */
import type { Cause, Diagnosis } from '../diagnose.js'
import { clauseSeparator } from '../headline.js'
import { redact } from '../host/redact.js'
import { subjectText } from '../subject.js'
import { type Bundle, findingKey, type Gap } from './format.js'
import type { RedactedRun } from './redaction/calls.js'
import { placeholderIndex } from './redaction/placeholders.js'

/** Returns the differences that a replay must know about. `replay` diagnoses the redacted data without the withheld findings. */
export async function gapsOf(
  live: Diagnosis,
  redacted: RedactedRun,
  replay: (gaps: Bundle['gaps']) => Promise<Diagnosis>,
): Promise<readonly Gap[]> {
  const isSame = (a: Cause, b: Cause) => isSameCause(a, b, redacted.restore)
  const invented: Gap[] = []
  // Without an invented cause, its effects become causes, so the comparison repeats.
  for (;;) {
    const { causes, verdict } = await replay(invented)
    const unknown = causes.filter((cause) => !live.causes.some((each) => isSame(each, cause)))
    const added = unknown
      .map((cause): Gap => {
        const withheld = findingKey(cause)
        // A joint cause is made from several findings, so only the whole check can withhold it.
        return {
          check: cause.check,
          withheld: invented.some((gap) => gap.check === cause.check && gap.withheld === withheld) ? '*' : withheld,
        }
      })
      .filter(({ check }) => !invented.some((gap) => gap.check === check && gap.withheld === '*'))
    invented.push(...added)
    if (added.length > 0) continue
    const lost = live.causes.filter((cause) => !causes.some((each) => isSame(cause, each)))
    const unchecked = live.verdict === 'inconclusive' && verdict === 'healthy' ? live.notChecked.map(({ check }) => ({ check })) : []
    return [...lost.map(({ check, cause }) => ({ check, lost: redacted.text(cause) })), ...invented, ...unchecked]
  }
}

/**
 * Causes often quote a log after a colon, and the quote may differ, as may the changes.
 * The advice shows whether the same rule has matched.
 */
function isSameCause(live: Cause, replayed: Cause, restore: (text: string) => string): boolean {
  const subjects = ({ about }: Cause) => about.map(subjectText).join()
  const [headline = ''] = replayed.cause.split(new RegExp(`: |${clauseSeparator}`), 1)
  return (
    live.check === replayed.check &&
    live.isRisk === replayed.isRisk &&
    live.confidence === replayed.confidence &&
    // The name of an API server is its URL, and `restore` does not undo the removal of its password.
    [subjects(live), redact(subjects(live))].includes(restore(subjects(replayed))) &&
    live.cause.startsWith(untilPlaceholder(headline)) &&
    (replayed.advice.startsWith(live.advice) || live.advice.startsWith(untilPlaceholder(replayed.advice)))
  )
}

function untilPlaceholder(text: string): string {
  const at = placeholderIndex(text)
  return at < 0 ? text : text.slice(0, at)
}
