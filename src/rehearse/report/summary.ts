/** The sentences about a whole rehearsal that the reports share. They are not escaped. */
import { groupBy } from '../../api/lists.js'
import { type Outcome, outcomes, type Rehearsal, worseFirst } from '../../availability/rehearsal.js'
import { counted } from '../../base/counted.js'
import { distinctRisks, type Evaluation, omitsEverything, type RatedRisk, thresholdOf } from '../gate/evaluate.js'
import { workloadId } from '../inventory.js'
import { sentences, someOf } from '../phrases.js'
import { coverageText } from './coverage.js'
import { openNotesCaveat } from './versions.js'

export function headline({ scenarios }: Rehearsal): string {
  const worstOf = (all: readonly { readonly outcome: Outcome }[]): Outcome | undefined =>
    all.map(({ outcome }) => outcome).toSorted(worseFirst)[0]
  const results = scenarios.flatMap(({ workloads }) => workloads)
  const byOutcome = groupBy([...groupBy(results, workloadId).values()], worstOf)
  const counts = outcomes
    .toReversed()
    .flatMap((outcome) => (byOutcome.has(outcome) ? [`${byOutcome.get(outcome)?.length} ${outcome}`] : []))
  const blocked = scenarios.some(({ blockers }) => blockers.length > 0) ? 'The drain is blocked. ' : ''
  const controlPlane = worstOf(scenarios.map((each) => each.controlPlane)) ?? 'unknown'
  return `${blocked}Workloads at worst: ${counts.join(', ') || 'none found'}. Control plane: ${controlPlane}.`
}

/** Returns the verdict with its grounds, and the extent of the rehearsal. */
export function verdictText(evaluation: Evaluation): string {
  const { rehearsal, policy, verdict, risks } = evaluation
  const { source, nodes, pods, scenarios } = rehearsal
  const { namespaces = [], failOn } = policy
  const hasUnknown = risks.some(({ outcome, status }) => outcome === 'unknown' && status === 'tolerated')
  const details = sentences(
    `Rehearsed ${counted(scenarios.length, 'scenario')} on a copy of ${source} (${counted(nodes, 'node')}, ${counted(pods, 'pod')}).`,
    coverageText(scenarios),
    namespaces.length > 0 && `Only the workloads in ${someOf(namespaces)} count.`,
    verdict === 'passed' && hasUnknown && 'Unknown outcomes fail only with --fail-on unknown.',
    ...passCaveats(evaluation),
    verdict !== 'passed' && failOn === 'never' && 'The exit code is 0 because of --fail-on never.',
  )
  return `${verdict.toUpperCase()}: ${groundsOf(evaluation)}. ${details}`
}

export function passCaveats({ rehearsal, verdict, risks }: Evaluation): string[] {
  return verdict === 'passed' ? [...(rehearsal.passCaveats ?? []), ...shardsCaveat(risks), ...openNotesCaveat(rehearsal)] : []
}

/** No object shows whether the data of one peer also exists on the others. */
function shardsCaveat(risks: readonly RatedRisk[]): string[] {
  const isAssumed = ({ outcome, replicas }: RatedRisk): boolean =>
    outcome === 'degraded' && ['peers', 'majority-budget', 'minority-budget'].includes(replicas?.rule ?? '')
  const titles = [...new Set(risks.filter(isAssumed).map(({ title }) => title))]
  if (titles.length === 0) return []
  return [`It assumes that no replica of ${someOf(titles)} has the only copy of its data. Otherwise, declare the need with --needs.`]
}

function groundsOf(evaluation: Evaluation): string {
  const { policy, verdict } = evaluation
  const byStatus = groupBy(distinctRisks(evaluation), ({ status }) => status)
  const failing = byStatus.get('new') ?? []
  const accepted = byStatus.get('accepted') ?? []
  const omitted = failing.filter(({ outcome }) => outcome === 'omitted')
  const noun = policy.baseline ? 'new risk' : 'risk'
  const grounds: string[] = []
  if (verdict === 'passed') grounds.push(`no ${noun} reaches "${thresholdOf(policy)}"`)
  if (verdict === 'failed') grounds.push(counted(failing.length - omitted.length, noun))
  if (omitted.some(omitsEverything)) grounds.push('no workload was rehearsed')
  else if (omitted.length > 0) grounds.push(`${counted(omitted.length, 'part')} of the input not rehearsed`)
  if (accepted.length > 0) grounds.push(counted(accepted.length, 'accepted risk'))
  return grounds.join(', ')
}

export function upgradeNotes({ scenarios }: Rehearsal): string[] {
  return scenarios.flatMap(({ name, upgrade }) => (upgrade ? [`${name}: ${upgrade.summary}`] : []))
}

/** Returns each effect once, after the scenarios that have it. */
export function effectNotes({ scenarios }: Rehearsal, namesMax: number): string[] {
  const all = scenarios.flatMap(({ name, effects }) => effects.map((effect) => ({ name, effect })))
  return [...groupBy(all, ({ effect }) => effect)].map(([effect, group]) => {
    const names = group.map(({ name }) => name)
    return `${someOf(names, namesMax)}: ${effect}`
  })
}

export function staleNotes({ staleEntries }: Evaluation): string[] {
  return staleEntries.map(({ subject, when, outcome }) => {
    const risk = when ? `${when}: ${outcome}` : outcome
    return `The baseline's entry for ${subject} (${risk}) no longer applies to these scenarios.`
  })
}

export function assumptionNotes({ assumptions, scenarios }: Rehearsal): readonly string[] {
  const unknown = scenarios.find(({ controlPlane }) => controlPlane.outcome === 'unknown')
  return unknown ? [...assumptions, unknown.controlPlane.reason] : assumptions
}
