/** Reduces the result of a rehearsal to a size that the page can show. */
import { type ReadyCount, type Rehearsal, worseFirst } from '../../availability/rehearsal.js'
import type { RehearsalView } from '../model.js'

const workloadsMax = 100
const omissionsMax = 10
const gapsMax = 50
const periodsMax = 50

export function rehearsalView({ scenarios: [scenario], assumptions, gaps, omissions }: Rehearsal): RehearsalView {
  if (!scenario) throw new Error('The rehearsal returned no scenario.')
  const { controlPlane, effects, simulatedSeconds, workloads } = scenario
  const affected = workloads.filter(({ outcome }) => outcome !== 'unaffected').sort((a, b) => worseFirst(a.outcome, b.outcome))
  const omitted = new Set(omissions.map(({ message }) => message))
  return {
    controlPlane,
    effects,
    simulatedSeconds,
    workloads: affected.slice(0, workloadsMax).map((each) => ({ ...each, timeline: each.timeline && thinned(each.timeline) })),
    affected: affected.length,
    unaffected: workloads.length - affected.length,
    assumptions,
    omissions: firstNotes(omissionsMax, [...omitted]),
    gaps: firstNotes(gapsMax, gaps),
  }
}

function firstNotes(max: number, notes: readonly string[]): readonly string[] {
  return notes.length > max ? [...notes.slice(0, max), `\`quorate rehearse -o json\` lists ${notes.length - max} more.`] : notes
}

/** Returns the first, the lowest and the last count of each period, so that a short outage remains visible. */
function thinned(timeline: readonly ReadyCount[]): ReadyCount[] {
  const size = Math.ceil(timeline.length / periodsMax)
  const kept: ReadyCount[] = []
  for (let start = 0; start < timeline.length; start += size) {
    const period = timeline.slice(start, start + size)
    const lowest = period.reduce((low, each) => (each.ready < low.ready ? each : low))
    kept.push(...period.filter((each, at) => at === 0 || each === lowest || at === period.length - 1))
  }
  return kept
}
