/** One failure makes every client above it log errors. This file keeps those errors from hiding the failure. */
import type { Suspects } from '../changes/suspects.js'
import type { Found } from '../check.js'
import type { Subject } from '../subject.js'

export type Ranked = Pick<Suspects, 'distance' | 'reach'> & { readonly finding: Found }

const isLogged = (finding: Found): boolean => finding.isLogged === true
const namespaceOf = ({ about }: Found): string | undefined => about[0]?.namespace

/** Makes logged errors the effects of the finding that is closest to their change, or else deepest in the application. */
export function linked(all: readonly Ranked[], young: readonly Subject[]): readonly Found[] {
  const leaders = all
    .filter(({ finding }) => !finding.isRisk && !finding.isObservation && !finding.isLatent)
    .sort((a, b) => Number(isLogged(a.finding)) - Number(isLogged(b.finding)) || a.distance - b.distance || a.reach - b.reach)
    .map(({ finding }) => finding)
  const starting = new Set(young.map(({ namespace }) => namespace))
  return all.flatMap(({ finding }) => {
    if (!isLogged(finding)) return [finding]
    const leader = leaders.find((each) => namespaceOf(each) === namespaceOf(finding) && each.changes?.[0] === finding.changes?.[0])
    // Clients are expected to fail while a server starts. Its own check will say more, unless a change can be undone now.
    if (leader && isLogged(leader) && !finding.rollback?.length && starting.has(namespaceOf(finding) ?? '')) return []
    return [leader && leader !== finding ? { ...finding, because: [...(finding.because ?? []), ...leader.about] } : finding]
  })
}
