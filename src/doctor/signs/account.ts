/** Accounts for every sign: it belongs to a cause, or it is unexplained. The report gets as many as fit, the most telling first. */
import { humanDuration } from '../../api/tables/human-duration.js'
import type { Found } from '../findings/check.js'
import { quotedFrom } from '../logs/evidence.js'
import { kubectlOn, logCommand } from '../objects/kubectl.js'
import { withoutFraming } from '../logs/log-framing.js'
import { complains } from '../logs/error-lines.js'
import { bounded } from '../logs/facts.js'
import { unescaped } from '../logs/patterns.js'
import { errorSignature } from '../logs/signature.js'
import { isInfrastructure, type Subject, subjectText } from '../objects/subject.js'
import { clipped, withoutCredentials } from '../objects/text.js'
import type { Judged } from '../findings/verdict.js'
import { distinctBy, grouped } from '../objects/workloads.js'
import { fileKind, severityOrder, type Sign } from './sign.js'

/** The value of `evidence` in `-o json`, so its keys are a public interface. */
export interface EvidenceList {
  readonly entries: readonly EvidenceEntry[]
  /** The entries that did not fit, and the objects that have the most telling of them. */
  readonly cut: { readonly count: number; readonly objects: readonly string[] }
}

export interface EvidenceEntry extends Pick<Sign, 'source' | 'container' | 'text' | 'count'> {
  /** A description such as "Deployment shop/web". */
  readonly object: string
  /** The name of the pod that `text` comes from. */
  readonly pod?: string | undefined
  readonly first?: string | undefined
  readonly last?: string | undefined
  /** The number of the cause that it belongs to, counted from 1. */
  readonly cause?: number | undefined
}

export interface Account {
  /** Takes the rest of the diagnosis, whose size leaves the room for the entries. */
  readonly evidenceBeside: (rest: object) => EvidenceList
  /** The observations for the few unexplained signs that are new or still recur. */
  readonly unexplained: readonly Found[]
}

interface Report {
  readonly causes: readonly Judged[]
  /** The observations of the checks. */
  readonly remarks: readonly Found[]
  /** The objects that may only need time. */
  readonly young: readonly Subject[]
  /** Limits the signs to those of this namespace and of the causes. */
  readonly namespace: string | undefined
}

interface Filed extends Sign {
  readonly cause: number | undefined
}

export const evidenceCheck = 'evidence'
/** The entries fill the whole JSON up to this size, but they always get the minimum. */
const budget = { reportBytes: 15_000, bytesMin: 4_500 }
const textMax = 400
const cutObjectsMax = 10
const unexplainedMax = 5
/** A pod that starts can fail its probes for a moment. */
const startMs = 30_000

export function accountFor(signs: readonly Sign[], { causes, remarks, young, namespace }: Report): Account {
  const explainers = causes.map(({ root, effects }) => coverageOf([root, ...effects]))
  const filed = signs.map((sign): Filed => ({ ...sign, cause: explainers.findIndex((covers) => covers(sign)) + 1 || undefined }))
  const ranked = inTurns(
    filed.filter(({ subject, cause }) => cause || subject.kind === fileKind || subject.namespace === (namespace ?? subject.namespace)),
  )
  const isRemarked = coverageOf(remarks)
  const starting = new Set(young.map(subjectText))
  const isStarting = (sign: Sign): boolean =>
    sign.source !== 'log' && sign.lastMs - sign.firstMs < startMs && objectsOf(sign).some((object) => starting.has(object))
  // Every component complains while the API or its store fails.
  const isApiFailing = causes.some(({ root, isFailure }) => isFailure && root.isClusterWide)
  const isTelling = ({ severity, isOfComponent }: Sign): boolean =>
    isOfComponent ? severity === 'error' && !isApiFailing : severity !== 'minor'
  const open = ranked.filter((sign) => !sign.cause && sign.isCurrent && isTelling(sign) && !isRemarked(sign) && !isStarting(sign))
  // Each replica of a component is an object of its own.
  const distinct = distinctBy(
    open,
    (sign) => `${sign.isOfComponent ? sign.container : subjectText(sign.subject)} ${errorSignature(sign.text)}`,
  )
  return {
    evidenceBeside: (rest) => within(Math.max(budget.bytesMin, budget.reportBytes - bytesOf(rest)), ranked),
    unexplained: distinct.slice(0, unexplainedMax).map(observationOf),
  }
}

const bytesOf = (value: object): number => Buffer.byteLength(JSON.stringify(value))

const objectsOf = ({ subject, pods }: Sign): readonly string[] => [subject, ...pods].map(subjectText)

/**
 * Returns a test for the signs that the findings stand for. A finding covers the states and events of its objects. A running program can
 * have several faults, so it covers an error only by quoting it, or by quoting the log of the same failed run.
 */
function coverageOf(findings: readonly Found[]): (sign: Sign) => boolean {
  const objects = new Set(findings.flatMap(({ about }) => about.map(subjectText)))
  const nameOf = ({ namespace, name }: Subject): string => `${namespace}/${name}`
  const quoting = findings.flatMap(({ about, because = [], evidence }) => {
    const signatures = new Set(quotedFrom('log', evidence).map((line) => errorSignature(bounded(line))))
    // A finding can name a pod by one of its aspects, such as its connections.
    return signatures.size > 0 ? { about: new Set(about.map(nameOf)), near: new Set([...about, ...because].map(nameOf)), signatures } : []
  })
  return (sign) => {
    if (sign.source !== 'log') return objectsOf(sign).some((object) => objects.has(object))
    const names = [sign.subject, ...sign.pods].map(nameOf)
    const related = quoting.filter(({ near }) => sign.subject.kind === fileKind || names.some((name) => near.has(name)))
    if (sign.isOfFailedRun && related.some(({ about }) => names.some((name) => about.has(name)))) return true
    return related.some(({ signatures }) => signatures.has(errorSignature(sign.text)))
  }
}

/** Sorts the signs by how much they tell. The objects take turns, so that one noisy log cannot displace the only error of another. */
function inTurns(signs: readonly Filed[]): readonly Filed[] {
  const distanceOf = ({ severity, isCurrent, cause, subject, isOfComponent }: Filed): number => {
    // The parts of a working cluster log errors all the time.
    const origin = isOfComponent || isInfrastructure(subject) ? 2 : 0
    return severityOrder[severity] + (isCurrent ? 0 : 4) + (cause ? 1 : origin)
  }
  // The events and statuses of one cause repeat each other.
  const queueOf = ({ subject, source, container, cause }: Filed): string =>
    cause && source !== 'log' ? String(cause) : [subjectText(subject), source, container].join()
  const vagueness = ({ severity, text }: Filed): number => Number(severity === 'warning' && !complains(text))
  const sorted = signs.toSorted(
    (a, b) => distanceOf(a) - distanceOf(b) || vagueness(a) - vagueness(b) || b.lastMs - a.lastMs || b.count - a.count,
  )
  return grouped(sorted, queueOf)
    .flatMap((own) => own.map((sign, turn) => ({ sign, distance: distanceOf(sign) + turn })))
    .sort((a, b) => a.distance - b.distance)
    .map(({ sign }) => sign)
}

function within(budgetBytes: number, ranked: readonly Filed[]): EvidenceList {
  const entries: EvidenceEntry[] = []
  let bytes = 0
  for (const sign of ranked) {
    const entry = entryOf(sign)
    bytes += bytesOf(entry)
    if (bytes > budgetBytes) break
    entries.push(entry)
  }
  const cut = ranked.slice(entries.length)
  return {
    entries,
    cut: { count: cut.length, objects: [...new Set(cut.map(({ subject }) => subjectText(subject)))].slice(0, cutObjectsMax) },
  }
}

function entryOf({ source, subject, pods: [pod], container, text, count, firstMs, lastMs, cause }: Filed): EvidenceEntry {
  const timeOf = (ms: number): string | undefined => (ms > 0 ? new Date(ms).toISOString().replace(/\.\d+/, '') : undefined)
  // The other fields of a long entry would displace its message.
  const line = withoutCredentials(bounded(text.length > textMax ? withoutFraming(text) : text))
  return {
    source,
    object: subjectText(subject),
    pod: subject.kind === 'Pod' ? undefined : pod?.name,
    container,
    text: clipped(line, textMax),
    count,
    first: timeOf(firstMs),
    last: timeOf(lastMs),
    cause,
  }
}

function observationOf({ source, subject, pods: [pod], container, text, count, lastMs, nowMs }: Sign): Found {
  const when = [count > 1 && `${count} times`, lastMs > 0 && `${count > 1 ? 'last ' : ''}${humanDuration(Math.max(0, nowMs - lastMs))} ago`]
  const times = when.filter(Boolean).join(', ')
  const verb = { log: 'logs', event: 'has a warning', status: 'has the status' }[source]
  return {
    check: evidenceCheck,
    area: 'application',
    isObservation: true,
    cause: `${container ? `container ${container} of ` : ''}${subjectText(subject)} ${verb}${times && ` (${times})`}`,
    message: source === 'log' ? unescaped(withoutFraming(text)) : text,
    about: [pod ?? subject],
    evidence: [],
    remedy: 'No check explains this. If users report a problem, start here.',
    commands: [pod && source === 'log' ? logCommand({ metadata: pod }, { name: container ?? '' }) : kubectlOn('describe', pod ?? subject)],
  }
}
