/** Compares the diagnosis of redacted data with that of the cluster, so that a bundle neither invents a cause nor loses one silently. */
import type { Found } from '../findings/check.js'
import type { Analysis, Diagnosis } from '../verdict/diagnose.js'
import { redact } from '../credentials/redact.js'
import { subjectText } from '../objects/subject.js'
import { clipped } from '../objects/text.js'
import type { Gap } from './format.js'
import type { RedactedRun } from './redact-calls.js'
import { placeholderIndex } from '../allowlist/placeholders.js'

type Replay = (gaps: readonly Gap[]) => Promise<Analysis>

/** Bundles store this key, so it has only the objects of a finding and none of its wording, which a later release may change. */
const findingKey = ({ about }: Found): string => about.map(subjectText).join(', ')

/** Returns the differences that a replay must know about. `replay` diagnoses the redacted data without the withheld findings. */
export async function gapsOf(live: Analysis, redacted: RedactedRun, replay: Replay): Promise<readonly Gap[]> {
  const isSame = (a: Found, b: Found) => isSameCause(a, b, redacted.restore)
  const invented: Gap[] = []
  // Without an invented cause, its effects become causes, so the comparison repeats.
  for (;;) {
    const { roots, diagnosis } = await replay(invented)
    const unknown = roots.filter((cause) => !live.roots.some((each) => isSame(each, cause)))
    // A joint cause is made from several findings, so it returns although it is withheld. Then withhold its whole check.
    const added = unknown
      .map((cause): Gap => ({ check: cause.check, withheld: isWithheld(cause, invented) ? '*' : findingKey(cause) }))
      .filter(({ check }) => !invented.some((gap) => gap.check === check && gap.withheld === '*'))
    invented.push(...added)
    if (added.length > 0) continue
    const lost = live.roots.filter((cause) => !roots.some((each) => isSame(cause, each)))
    const { verdict, notChecked } = live.diagnosis
    const unchecked = verdict === 'inconclusive' && diagnosis.verdict === 'healthy' ? notChecked.map(({ check }) => ({ check })) : []
    return [...lost.map((root) => ({ check: root.check, lost: redacted.text(wholeSentence(root)) })), ...invented, ...unchecked]
  }
}

/** Compares two findings without their messages and reasons, which redaction changes. The remedy shows whether the same rule matched. */
function isSameCause(live: Found, replayed: Found, restore: (text: string) => string): boolean {
  return (
    live.check === replayed.check &&
    live.isRisk === replayed.isRisk &&
    live.confidence === replayed.confidence &&
    // The name of an API server is its URL, and `restore` does not undo the removal of its password.
    [findingKey(live), redact(findingKey(live))].includes(restore(findingKey(replayed))) &&
    (live.summary ?? live.cause).startsWith(untilPlaceholder(replayed.summary ?? replayed.cause)) &&
    (replayed.remedy.startsWith(live.remedy) || live.remedy.startsWith(untilPlaceholder(replayed.remedy)))
  )
}

function untilPlaceholder(text: string): string {
  const at = placeholderIndex(text)
  return at < 0 ? text : text.slice(0, at)
}

export function isWithheld(finding: Found, gaps: readonly Gap[]): boolean {
  return gaps.some(({ check, withheld }) => check === finding.check && (withheld === '*' || withheld === findingKey(finding)))
}

/** Lists the checks that lack a redacted value. They prove nothing, so the cluster is not reported as healthy. */
export function withGaps(diagnosis: Diagnosis, gaps: readonly Gap[]): Diagnosis {
  if (gaps.length === 0) return diagnosis
  const { verdict, notChecked, checked } = diagnosis
  const described = gaps.filter(({ check, lost }, at) => lost || gaps.findIndex((gap) => gap.check === check) === at)
  const added = described.map(({ check, lost }) => ({
    check,
    why: `it needs a value that was redacted${lost ? `. On the cluster, it reported: ${clipped(lost)}` : ''}`,
  }))
  const incomplete = new Set(gaps.map(({ check }) => check).filter((check) => !notChecked.some((each) => each.check === check)))
  return {
    ...diagnosis,
    verdict: verdict === 'healthy' ? 'inconclusive' : verdict,
    notChecked: [...added, ...notChecked],
    checked: checked - incomplete.size,
  }
}

/** Returns a finding's cause with its message and origin. A headline may shorten or omit those. */
function wholeSentence({ cause, message, origin }: Found): string {
  const sentence = message ? `${cause}: ${message}` : cause
  return origin ? `${sentence}; ${origin}` : sentence
}
