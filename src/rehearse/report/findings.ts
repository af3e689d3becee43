/** Merges equal risks into the findings that the reports print. Their text is not escaped. */
import { groupBy } from '../../api/lists.js'
import type { ProvenFix } from '../../availability/rehearsal.js'
import { type RatedRisk, riskStatuses } from '../gate/evaluate.js'
import { controlPlaneSubject, worseRiskFirst } from '../gate/risks.js'
import { durationRange, someOf } from '../phrases.js'

/** In the order of the reports. An outage is one that clients would see, and the last topic has the milder results too. */
const topics = ['omitted', 'incompatible', 'blocked', 'outage', 'other'] as const

export interface Finding extends Pick<RatedRisk, 'status' | 'outcome'> {
  readonly topic: (typeof topics)[number]
  /** For example, "INTERRUPTED for 2s". It has no text of the user's. */
  readonly label: string
  readonly subjects: string
  /** The risks that it stands for. */
  readonly risks: readonly RatedRisk[]
  readonly fields: readonly (readonly [name: string, text: string])[]
}

interface Detail {
  /** Without it, each subject appears with its worst result, and with at most one equal outcome that has another cause. */
  readonly isComplete: boolean
  /** The largest number of names in one list. */
  readonly namesMax: number
  readonly fixes: readonly ProvenFix[]
}

/** The subjects of a finding are its most important part, so more of them are named than of its scenarios. */
const subjectsMin = 8

/** Returns new risks before the others, and among them by topic and then the worst. */
export function findingsOf(risks: readonly RatedRisk[], { isComplete, namesMax, fixes }: Detail): Finding[] {
  const groups = isComplete
    ? groupBy(risks.toSorted(urgentFirst), (risk) =>
        [risk.scenario?.name, causeOf(risk), budgetsIn(risk), risk.callers, risk.entryPoints].join('\n'),
      )
    : groupBy(worstOfEachSubject(risks), causeOf)
  return [...groups.values()].flatMap((group) => findingOf(group, namesMax, fixes) ?? [])
}

function topicOf(risk: RatedRisk): Finding['topic'] {
  const { outcome } = risk
  if (outcome === 'omitted' || outcome === 'incompatible' || outcome === 'blocked') return outcome
  return outcome === 'down' || (outcome === 'interrupted' && reachOf(risk) > 0) ? 'outage' : 'other'
}

/** Rates the evidence that clients depend on the subject. A Service alone is the weakest, because it may serve only metrics. */
function reachOf({ subject, entryPoints, callers, services }: RatedRisk): number {
  return [services, callers, entryPoints, subject === controlPlaneSubject].findLastIndex(Boolean) + 1
}

function urgentFirst(a: RatedRisk, b: RatedRisk): number {
  const size = ({ scenario }: RatedRisk): number => (scenario?.type === 'lose' ? scenario.nodes.length : 0)
  return (
    statusRank(a) - statusRank(b) ||
    topics.indexOf(topicOf(a)) - topics.indexOf(topicOf(b)) ||
    worseRiskFirst(a, b) ||
    reachOf(b) - reachOf(a) ||
    Number(!a.fix) - Number(!b.fix) ||
    size(b) - size(a)
  )
}

/** Compares the results of one subject. */
function harmfulFirst(a: RatedRisk, b: RatedRisk): number {
  const lowerFirst = (measure: (risk: RatedRisk) => number | undefined): number => (measure(a) ?? 0) - (measure(b) ?? 0)
  return (
    lowerFirst(statusRank) ||
    worseRiskFirst(a, b) ||
    -lowerFirst(({ seconds }) => seconds) ||
    lowerFirst(({ replicas }) => replicas?.fewest) ||
    lowerFirst(({ replicas }) => replicas?.remaining) ||
    urgentFirst(a, b)
  )
}

function statusRank({ status }: RatedRisk): number {
  return riskStatuses.indexOf(status)
}

/** The other causes come last among the risks of their status, so that they displace no subject's worst result. */
function worstOfEachSubject(risks: readonly RatedRisk[]): RatedRisk[] {
  // Neither an omission nor a mild result may hide an outage of the same subject, even an accepted one.
  const bySubject = groupBy(risks, ({ title, outcome, status }) => `${title}\n${outcome === 'omitted'}\n${status === 'accepted'}`)
  const [worst, others] = [new Set<RatedRisk>(), new Set<RatedRisk>()]
  for (const group of bySubject.values()) {
    const [first, ...rest] = group.toSorted(harmfulFirst)
    if (!first) continue
    for (const risk of withCauseOf(first, group)) worst.add(risk)
    const other = rest.find((risk) => hasOtherCause(risk, first))
    for (const risk of other ? withCauseOf(other, group) : []) others.add(risk)
  }
  const inOrder = (selected: ReadonlySet<RatedRisk>): RatedRisk[] => risks.filter((risk) => selected.has(risk)).toSorted(urgentFirst)
  return [...inOrder(worst), ...inOrder(others)].toSorted((a, b) => statusRank(a) - statusRank(b))
}

/** A loss and a drain can cost a service its replicas for unrelated reasons, such as a volume and a quota. One fix is then not enough. */
function hasOtherCause({ outcome, scenario, fix }: RatedRisk, worst: RatedRisk): boolean {
  // The fixes of interruptions differ only in the kind of redundancy that they add.
  if (outcome !== worst.outcome || outcome === 'interrupted' || !fix || fix === worst.fix) return false
  return !worst.fix || scenario?.type !== worst.scenario?.type
}

function withCauseOf(model: RatedRisk, risks: readonly RatedRisk[]): RatedRisk[] {
  const cause = causeOf(model)
  return risks.filter((risk) => causeOf(risk) === cause)
}

function causeOf(risk: RatedRisk): string {
  const { status, outcome, reason = '', fix, fixId, acceptedBy } = risk
  // The scheduler's messages for equal causes differ in their counts of nodes.
  const general = withoutBudgetName(withoutTotal(reason)).replace(/\d+\/\d+ nodes are available.*?(?:\.(?: |$)|$)/g, (message) =>
    message.replace(/(?<=^| )[\d/]+ /g, ''),
  )
  return [status, topicOf(risk), outcome, general, fix, fixId === undefined, acceptedBy?.reason].join('\n')
}

/** Workloads that lose all replicas for one reason are one finding, however many each has. */
function withoutTotal(reason: string): string {
  return reason.replace(/It keeps 0 of \d+ replicas ready/, 'It keeps no replica ready')
}

const namedBudget = /PodDisruptionBudget [^\s/]+\/[\w.-]*\w/g

const budgetsIn = ({ reason = '' }: RatedRisk): string => reason.match(namedBudget)?.join() ?? ''

/** Budgets with the same mistake are one finding. */
function withoutBudgetName(reason: string): string {
  return reason.replace(namedBudget, 'its PodDisruptionBudget').replace(/(?<=^|\. )its /g, 'Its ')
}

function sharedReason(reason: string, group: readonly RatedRisk[]): string {
  const differ = (partOf: (risk: RatedRisk) => unknown): boolean => new Set(group.map(partOf)).size > 1
  const text = differ(({ replicas }) => replicas?.total) ? withoutTotal(reason) : reason
  return differ(budgetsIn) ? withoutBudgetName(text) : text
}

/** A fix that requires something of the application is never called proven, because no application runs in a copy. */
function fixText({ outcome, fix, fixId }: RatedRisk, fixes: readonly ProvenFix[]): string | undefined {
  // Advice about versions comes from their documentation, and no simulation could prove it.
  if (outcome === 'incompatible') return fix
  if (fixId === undefined) return fix && `(not proven) ${fix}`
  const reliesOnApplication = fixes.some(({ id, unproven }) => id === fixId && unproven.length > 0)
  return fix && `(${reliesOnApplication ? 'simulated' : 'proven'}) ${fix}`
}

function findingOf(group: readonly RatedRisk[], namesMax: number, fixes: readonly ProvenFix[]): Finding | undefined {
  const [first] = group
  if (!first) return undefined
  const { status, outcome, reason, acceptedBy } = first
  const distinct = (names: readonly string[], max = namesMax): string => someOf([...new Set(names)], max)
  const name = outcome === 'omitted' ? 'NOT REHEARSED' : outcome.toUpperCase()
  const seconds = group.flatMap((risk) => risk.seconds ?? [])
  const time = outcome === 'interrupted' && seconds.length > 0 ? ` for ${durationRange(seconds)}` : ''
  const fields = {
    When: distinct(group.flatMap(({ scenario }) => scenario?.name ?? [])),
    Why: reason && sharedReason(reason, group),
    Serves: distinct(group.flatMap(({ entryPoints = [] }) => entryPoints)),
    Callers: distinct(group.flatMap(({ callers = [] }) => callers)),
    Fix: fixText(first, fixes),
    Accepted: acceptedBy?.reason?.trim().replace(/\s+/g, ' '),
  }
  return {
    topic: topicOf(first),
    status,
    outcome,
    label: `${name}${time}${status === 'accepted' ? ' (accepted)' : ''}`,
    subjects: distinct(
      group.map(({ title }) => title),
      Math.max(namesMax, subjectsMin),
    ),
    risks: group,
    fields: Object.entries(fields).flatMap(([field, text]) => (text ? [[field, text] as const] : [])),
  }
}
