/** The parts from which checks assemble their findings. */
import type { Pod } from '../../api/types/core-v1.js'
import { type Advice, type Finding, withReason } from './check.js'
import { headlineMax, proseLength } from '../logs/shorten.js'
import { type Subject, subjectOf, subjectText } from '../objects/subject.js'
import { reasonOf } from '../logs/reason.js'
import { clipped, lineMax, withoutCredentials } from '../objects/text.js'
import { grouped, podsText } from '../objects/workloads.js'

/** A problem and its fix. `why` completes a sentence such as "Deployment shop/web cannot be scheduled: ". */
export interface Conclusion extends Advice, Partial<Omit<Finding, 'cause' | keyof Advice>> {
  /** Empty if only `message` gives the reason. */
  readonly why: string
}

/** A finding without its subjects. */
export type Mistake = Omit<Finding, 'about'>

/** Returns the full sentence if it fits in a headline, or else the brief one. The evidence or advice must have what that omits. */
export const fullOrBrief = (full: string, brief: string): string => (proseLength(full) <= headlineMax ? full : brief)

/** Returns the fields of a finding whose sentence starts with the symptom. */
export function concluded(symptom: string, { why, ...rest }: Conclusion): Omit<Finding, 'about' | 'evidence'> {
  return { ...withReason(symptom, why), ...rest }
}

/** Prepares another program's message for a headline, without the credentials in it. */
export function quoted(message: string | undefined): string | undefined {
  const text = message && withoutCredentials(message)
  // Drop the wrappers of a long message first, or else clipping would keep them instead of its reason.
  return text && clipped(text.length > lineMax ? reasonOf(text) : text).replace(/\.$/, '')
}

/** A finding about a single pod. */
export interface PodProblem extends Omit<Finding, 'about' | 'evidence'> {
  readonly pod: Pod
  /** The evidence, which follows the names of the pods. */
  readonly observed: string
  /** Identifies the problems that have one fix. Defaults to `cause`. */
  readonly key?: string
}

/** Joins the problems that have one fix into a finding. `kinds` are the kinds of the subjects that stand for each pod. */
export function podFindings(problems: readonly PodProblem[], kinds: readonly ('Pod' | 'PodSpec')[] = ['Pod']): readonly Finding[] {
  // Sort failures before risks, because the first problem speaks for its group.
  const sorted = problems.toSorted((a, b) => Number(a.isRisk ?? false) - Number(b.isRisk ?? false))
  return grouped(sorted, ({ key, cause }) => key ?? cause).map(([{ pod, observed, key: _, ...finding }, ...others]) => {
    const pods = [pod, ...new Set(others.map((each) => each.pod).filter((each) => each !== pod))] as const
    const about = kinds.flatMap((kind) => pods.map((each) => subjectOf(kind, each)))
    return { ...finding, about, evidence: [`${podsText(pods)}: ${observed}`] }
  })
}

/** A conclusion with its evidence. */
export type Proven = Conclusion & Pick<Finding, 'evidence'>

/** Joins the objects of one kind that fail for the same reason into a finding. `symptom` returns the predicate for that many objects. */
export function objectFindings(problems: readonly (Proven & { subject: Subject })[], symptom: (count: number) => string): Finding[] {
  return grouped(problems, ({ why, message }) => `${why} ${message}`).map((group) => {
    const [{ subject, evidence, ...conclusion }] = group
    const objects =
      group.length === 1 ? subjectText(subject) : `${group.length} ${subject.kind}s (${subject.namespace}/${subject.name} ...)`
    return { ...concluded(`${objects} ${symptom(group.length)}`, conclusion), about: group.map((each) => each.subject), evidence }
  })
}
