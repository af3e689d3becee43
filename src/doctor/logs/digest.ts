/** The digest of a container's log, which every check shares: its entries, and its errors grouped into templates. */
import { stripVTControlCharacters } from 'node:util'
import type { Container } from '../../api/types/core-v1.js'
import { asKlogText } from './json-log.js'
import { tailLines, type TimedLine } from '../reads/logs.js'
import { entriesOf, frame, isSuccess, isTrouble, type LogEntry } from './entries.js'
import { type ParsedLine, parsedLine } from './facts.js'
import { roleOf, tolerated } from './kinds.js'
import { errorSignature } from './signature.js'

export interface Digest {
  /** The last lines, without the frames of stack traces. */
  readonly lines: readonly string[]
  /** Returns those lines with their facts. Unlike `entries`, they include debug output and indented details, which can explain a crash. */
  parsedLines(): readonly ParsedLine[]
  readonly entries: readonly LogEntry[]
  readonly templates: readonly Template[]
  readonly isDatabase: boolean
  /** True if the log is so busy that the budget did not cover its last hour. */
  readonly isPartial?: boolean
}

/** The occurrences of one error or warning, which differ only in values such as IDs. */
export interface Template {
  /** Oldest first. */
  readonly entries: readonly LogEntry[]
  readonly latest: LogEntry
  /** The same entries by their signature. */
  readonly wordings: ReadonlyMap<string, readonly LogEntry[]>
}

/** The share of words in which two occurrences must agree. */
const similarityMin = 0.75
const comparedMax = 20
/** An error that has occurred this often, and last within this time, still describes the present. */
const recurring = { count: 3, withinMs: 10 * 60_000 }

export function digestOf(raw: readonly TimedLine[], container?: Container): Digest {
  const log = raw.flatMap(({ ms, text }) => (text.trim() ? { ms, text: stripVTControlCharacters(asKlogText(text)) } : []))
  const lines = log.flatMap(({ text }) => (frame.test(text) ? [] : text)).slice(-tailLines)
  const role = roleOf(lines, container)
  const entries = entriesOf(log, role)
  let parsed: readonly ParsedLine[] | undefined
  const parsedLines = (): readonly ParsedLine[] => {
    parsed ??= lines.map(parsedLine)
    return parsed
  }
  return { lines, parsedLines, entries, templates: templatesOf(entries.filter(isTrouble)), isDatabase: role.isDatabase }
}

/** Compares only entries with the same number of words, as Drain does, and with the same fact, which keeps different servers apart. */
export function templatesOf(troubles: readonly LogEntry[]): readonly Template[] {
  type Growing = { words: readonly string[]; entries: LogEntry[]; latest: LogEntry; wordings: Map<string, LogEntry[]> }
  const buckets = new Map<string, Growing[]>()
  for (const entry of troubles) {
    const signature = errorSignature(entry.text)
    const words = signature.split(' ')
    const key = JSON.stringify([words.length, entry.kind, entry.fact])
    const bucket = buckets.get(key) ?? []
    const similar = bucket
      .slice(-comparedMax)
      .find((each) => words.filter((word, at) => word === each.words[at]).length >= similarityMin * words.length)
    const template: Growing = similar ?? { words, entries: [], latest: entry, wordings: new Map() }
    const same = template.wordings.get(signature) ?? []
    if (!similar) bucket.push(template)
    for (const list of [template.entries, same]) list.push(entry)
    template.latest = entry
    template.wordings.set(signature, same)
    buckets.set(key, bucket)
  }
  return [...buckets.values()].flat().sort((a, b) => a.latest.ms - b.latest.ms)
}

/** Returns the templates that have occurred repeatedly and lately, however many other entries lie between them. */
export function recurringTemplates({ templates, entries: log }: Digest, nowMs: number): readonly Template[] {
  return templates.filter(
    ({ entries, latest }) => entries.length >= recurring.count && nowMs - latest.ms < recurring.withinMs && !hasRecovered(log, entries),
  )
}

/** Returns whether more successes have followed the errors than came between the last ten. */
export function hasRecovered(log: readonly LogEntry[], errors: readonly LogEntry[]): boolean {
  const successesAfter = (error: LogEntry | undefined): number => log.slice(error && log.indexOf(error)).filter(isSuccess).length
  const following = successesAfter(errors.at(-1))
  return following > recurring.count && following * 2 > successesAfter(errors.at(-10) ?? errors[0])
}

/** Returns those of the last `count` entries that are not about a client's mistake or a handled error. */
export function unresolvedEntries({ entries }: Digest, count: number): readonly LogEntry[] {
  return entries.slice(-count).filter(({ kind, text }) => kind !== 'client' && kind !== 'handled' && !tolerated.test(text))
}
