/** The evidence that a run keeps whether or not a check explains it. Rules only order it and link it to causes. */
import { errorSignature } from '../logs/signature.js'
import { type Subject, subjectText } from '../objects/subject.js'
import { grouped } from '../objects/workloads.js'

/** "minor" is an error that working programs also report, such as a client's mistake, a handled retry or the result of an audit. */
export type Severity = 'error' | 'warning' | 'minor'

/** One distinct error of a container, Warning event or unready status. */
export interface Sign {
  readonly source: 'log' | 'event' | 'status'
  /** The workload of a pod, or else the object itself. */
  readonly subject: Subject
  /** The pods that have the sign, starting with the one of `text`. */
  readonly pods: readonly Subject[]
  readonly container?: string | undefined
  /** The latest occurrence. */
  readonly text: string
  readonly severity: Severity
  readonly count: number
  /** Both are 0 if the source has no times. */
  readonly firstMs: number
  readonly lastMs: number
  /** The time of the run, from which the age of the sign is counted. */
  readonly nowMs: number
  /** True if it is new or still recurs. */
  readonly isCurrent: boolean
  /** True for the log of a program of the cluster itself. */
  readonly isOfComponent?: boolean
  /** True for the log of a run that has ended, or that is not ready. */
  readonly isOfFailedRun?: boolean
}

/** The kind of the subject of a plain log, whose name is that of its file. */
export const fileKind = 'File'

export const severityOrder: Readonly<Record<Severity, number>> = { error: 0, warning: 1, minor: 2 }

const newMs = 60 * 60_000
/** The back-off of a controller stops growing at 1,000 seconds, so a lasting failure repeats within this time. */
const recurringMs = 20 * 60_000

export function isNewOrRecurring(nowMs: number, { firstMs, lastMs }: Pick<Sign, 'firstMs' | 'lastMs'>): boolean {
  return nowMs - firstMs < newMs || nowMs - lastMs < recurringMs
}

/** Joins the signs that differ only in their pod, their time or values such as IDs. */
export function merged(signs: readonly Sign[]): readonly Sign[] {
  const keyOf = ({ source, subject, container, text }: Sign): string =>
    [source, subjectText(subject), container, errorSignature(text)].join()
  const latestFirst = signs.toSorted((a, b) => b.lastMs - a.lastMs)
  return grouped(latestFirst, keyOf).map((same) => ({
    ...same[0],
    pods: same.flatMap(({ pods }) => pods),
    count: same.reduce((sum, { count }) => sum + count, 0),
    firstMs: same.reduce((first, { firstMs }) => Math.min(first, firstMs || first), same[0].firstMs),
    isCurrent: same.some(({ isCurrent }) => isCurrent),
  }))
}

/** Returns the time of an API timestamp, or 0 if it is missing. */
export const msOf = (time: string | undefined): number => Date.parse(time ?? '') || 0
