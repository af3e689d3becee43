/** Runs the page's rehearsals, and reduces each result to a size that the page can show. */
import { type ReadyCount, type Rehearsal, worseFirst } from '../../availability/rehearsal.js'
import { QuorateError } from '../../base/errors.js'
import type { RehearsalView, Subject } from '../model.js'
import type { DashboardSource } from '../source.js'

const workloadsMax = 100
const omissionsMax = 10
const gapsMax = 50
const periodsMax = 50

export class Rehearsals {
  readonly #source: Pick<DashboardSource, 'rehearse'>
  #latest: AbortController | undefined

  constructor(source: Pick<DashboardSource, 'rehearse'>) {
    this.#source = source
  }

  /** Returns the result of losing a node or zone. It cancels the previous rehearsal, because each holds a whole cluster in memory. */
  async run({ kind, name }: Subject, signal: AbortSignal): Promise<RehearsalView> {
    if (kind !== 'Node' && kind !== 'Zone') throw new QuorateError('BadUsage', 'only the loss of a node or a zone can be rehearsed')
    this.#latest?.abort(new Error('Another page started a rehearsal, and only one runs at a time.'))
    this.#latest = new AbortController()
    const ended = AbortSignal.any([signal, this.#latest.signal])
    try {
      return viewOf(await this.#source.rehearse(kind === 'Zone' ? 'zone' : 'node', name, ended))
    } catch (error) {
      ended.throwIfAborted()
      throw error
    }
  }
}

function viewOf({ scenarios: [scenario], assumptions, gaps, omissions }: Rehearsal): RehearsalView {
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
