/** Renders a rehearsal for the terminal: the worst results first, and equal ones together. */
import { groupBy } from '../api/lists.js'
import { type Outcome, outcomes, type Rehearsal, type ScenarioResult, type WorkloadResult, worseFirst } from '../availability/rehearsal.js'
import { counted } from '../base/counted.js'
import { escapeLine } from '../base/terminal-text.js'
import { wrapText } from '../base/wrap-text.js'
import { workloadId } from './inventory.js'
import { durationRange, sentences, someOf } from './phrases.js'

/** Something that happens to one subject in one scenario. */
interface Finding {
  readonly label: (typeof labels)[number]
  readonly scenario: ScenarioResult
  readonly subject: string
  readonly reason: string | undefined
  readonly fix?: string | undefined
  readonly seconds?: number | undefined
}

const labels = ['down', 'blocked', 'interrupted', 'unknown', 'degraded'] as const
const width = 100
const findingLinesMax = 26
const notesMax = 3

/** Returns a report that fits on a screen, or with `isComplete`, one that leaves nothing out. */
export function reportText(rehearsal: Rehearsal, isComplete: boolean): string {
  const { source, nodes, pods, scenarios, assumptions, gaps } = rehearsal
  const namesMax = isComplete ? Number.POSITIVE_INFINITY : 3
  const blocks = groupsOf(scenarios, isComplete).map((group) => blockOf(group, namesMax))
  let lines = 0
  const shown = blocks.filter((block, at) => (lines += block.length) <= findingLinesMax || at === 0 || isComplete)
  const effects = scenarios.flatMap(({ name, effects: all }) => all.map((effect) => `${name}: ${effect}`))
  // A warning can end in a command, which must stay on one line.
  const notes = [effects.map((effect) => paragraph(effect).join('\n')), gaps.map((gap) => escapeLine(`Warning: ${gap}`))]
  const shownNotes = notes.flatMap((all) => (isComplete ? all : all.slice(0, notesMax)))
  const hidden = blocks.length - shown.length + notes.flat().length - shownNotes.length
  const size = `${counted(nodes, 'node')}, ${counted(pods, 'pod')}`
  return [
    ...paragraph(headline(scenarios)),
    ...paragraph(`Rehearsed ${counted(scenarios.length, 'scenario')} on a copy of ${source} (${size}).`),
    '',
    ...shown.flat(),
    ...shownNotes,
    ...(hidden > 0 ? [`Pass --all or -o json to see ${counted(hidden, 'more result')}.`] : []),
    ...paragraph(`Assumptions: ${sentences(...assumptions, ...unknownControlPlane(scenarios))}`),
  ].join('\n')
}

function headline(scenarios: readonly ScenarioResult[]): string {
  const worstOf = (all: readonly { readonly outcome: Outcome }[]): Outcome | undefined =>
    all.map(({ outcome }) => outcome).toSorted(worseFirst)[0]
  const results = scenarios.flatMap(({ workloads }) => workloads)
  const byOutcome = groupBy([...groupBy(results, workloadId).values()], worstOf)
  const counts = outcomes
    .toReversed()
    .flatMap((outcome) => (byOutcome.has(outcome) ? [`${byOutcome.get(outcome)?.length} ${outcome}`] : []))
  const blocked = scenarios.some(({ blockers }) => blockers.length > 0) ? 'The drain is blocked. ' : ''
  const controlPlane = worstOf(scenarios.map((each) => each.controlPlane))
  return `${blocked}Workloads at worst: ${counts.join(', ') || 'none found'}. Control plane: ${controlPlane}.`
}

function unknownControlPlane(scenarios: readonly ScenarioResult[]): string[] {
  return scenarios.flatMap(({ controlPlane: { outcome, reason } }) => (outcome === 'unknown' ? [reason] : [])).slice(0, 1)
}

function findingsOf(scenario: ScenarioResult): Finding[] {
  const { controlPlane, blockers, workloads } = scenario
  const { outcome } = controlPlane
  return [
    ...(outcome === 'down' || outcome === 'degraded' ? [{ ...controlPlane, label: outcome, scenario, subject: 'the control plane' }] : []),
    ...blockers.map(({ pod, node, reason, fix }) => ({
      label: 'blocked' as const,
      scenario,
      subject: `Pod ${pod} on ${node}`,
      reason,
      fix,
    })),
    ...workloads.flatMap((result) => findingOf(scenario, result) ?? []),
  ]
}

function findingOf(scenario: ScenarioResult, result: WorkloadResult): Finding | undefined {
  const { outcome, possibleOutcomes, reason, fix, condition, interruptedSeconds } = result
  if (outcome === 'unaffected') return undefined
  const ties = possibleOutcomes && `The scheduler's ties decide: it can also be ${possibleOutcomes.slice(1).join(' or ')}.`
  return {
    label: outcome,
    scenario,
    subject: workloadId(result),
    reason: sentences(reason, ties, condition),
    fix,
    seconds: interruptedSeconds,
  }
}

/** The short report has each subject once: in the largest of the scenarios in which it fares worst. */
function groupsOf(scenarios: readonly ScenarioResult[], isComplete: boolean): Finding[][] {
  const size = ({ scenario }: Finding): number => (scenario.type === 'lose' ? scenario.nodes.length : 0)
  const all = scenarios
    .flatMap(findingsOf)
    .toSorted((a, b) => labels.indexOf(a.label) - labels.indexOf(b.label) || Number(!a.fix) - Number(!b.fix) || size(b) - size(a))
  // The scheduler's messages for equal causes differ in their counts of nodes.
  const cause = ({ label, reason = '', fix }: Finding): string => `${label}\n${reason.replace(/(?<=[:,] )[\d/]+ /g, '')}\n${fix}`
  if (isComplete) return [...groupBy(all, (finding) => `${finding.scenario.name}\n${cause(finding)}`).values()]
  const worst = [...groupBy(all, ({ subject }) => subject).values()].flatMap(([first, ...others]) =>
    first ? [first, ...others.filter((other) => cause(other) === cause(first))] : [],
  )
  return [...groupBy(worst, cause).values()]
}

function blockOf(group: readonly Finding[], namesMax: number): string[] {
  const [first] = group
  if (!first) return []
  const distinct = (names: readonly string[]): string => someOf([...new Set(names)], namesMax)
  const time = first.label === 'interrupted' ? ` for ${durationRange(group.map(({ seconds }) => seconds ?? 0))}` : ''
  return [
    ...paragraph(`${first.label.toUpperCase()}${time}: ${distinct(group.map(({ subject }) => subject))}`),
    ...field('When', distinct(group.map(({ scenario }) => scenario.name))),
    ...field('Why', first.reason),
    ...field('Fix', first.fix),
    '',
  ]
}

function field(name: string, text = ''): string[] {
  const head = `  ${name}:`.padEnd(8)
  return paragraph(text, ' '.repeat(head.length)).map((line, at) => (at === 0 ? head + line.trimStart() : line))
}

function paragraph(text: string, indent = ''): string[] {
  return wrapText(escapeLine(text), width, indent)
}
