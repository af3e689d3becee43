/** Redacts the reads of one run. */
import type { ReadObjects } from '../../cluster-view.js'
import type { Cause } from '../../diagnose.js'
import type { HostEntry, ProgramResult } from '../../host/view.js'
import { callKey, type Outcome, type Reply } from '../format.js'
import { treatEntries, treatFacts, treatFile, treatResult } from './hosts.js'
import { Names } from './names.js'
import { treatReply } from './objects.js'
import { Placeholders } from './placeholders.js'
import { privateParts } from './private-parts.js'
import { Redactor } from './redactor.js'
import { SpecValues } from './spec-values.js'
import type { Treatment } from './treatment.js'

/** The reads and causes of a run, before redaction. */
export interface LiveRun {
  readonly server: string | undefined
  readonly machines: Readonly<Record<string, unknown>>
  readonly calls: ReadonlyMap<string, Outcome>
  readonly objects: readonly ReadObjects[]
  readonly causes: readonly Cause[]
}

/** The same run without credentials. */
export interface RedactedRun {
  readonly server: string | undefined
  readonly machines: Readonly<Record<string, unknown>>
  /** Returns the outcome of a read. A check can build the key from redacted data, so it may contain placeholders. */
  outcomeOf(key: string): Outcome | undefined
  text(text: string): string
  restore(text: string): string
}

export function redactRun({ server, machines, calls, objects, causes }: LiveRun): RedactedRun {
  const names = new Names()
  if (server !== undefined) names.name(new URL(server).host)
  treatFacts(machines, names)
  for (const [key, outcome] of calls) treatOutcome(key, outcome, names)
  const withheld = privateParts(new SpecValues(objects), names)
  names.learnMistakes(causes, withheld)
  const placeholders = new Placeholders()
  const redactor = new Redactor(names, placeholders, withheld)
  return {
    server: server && redactor.url(server),
    machines: treatFacts(machines, redactor) as LiveRun['machines'],
    outcomeOf(key) {
      const parts = JSON.parse(key) as readonly unknown[]
      const encode = parts[0] === 'GET' ? encodeURIComponent : String
      const liveKey = callKey(...parts.map((part) => (typeof part === 'string' ? placeholders.restore(part, encode) : part)))
      const outcome = calls.get(liveKey)
      return outcome && treatOutcome(liveKey, outcome, redactor)
    },
    text: (text) => redactor.text(text),
    restore: (text) => placeholders.restore(text),
  }
}

function treatOutcome(key: string, { value, error }: Outcome, treatment: Treatment): Outcome {
  if (error) return { error: { ...error, message: treatment.text(error.message) } }
  const parts = JSON.parse(key) as readonly string[]
  const [kind, , path = ''] = parts
  // The doctor reads only files that a known flag or field names.
  if (kind === 'file' || kind === 'list') treatment.name(path)
  if (value === undefined) return {}
  if (kind === 'GET') return { value: treatReply(parts, value as Reply, treatment) }
  if (kind === 'file') return { value: treatFile(path, value as string, treatment) }
  if (kind === 'list') return { value: treatEntries(value as readonly HostEntry[], treatment) }
  if (kind === 'run') return { value: treatResult(parts.slice(2), value as ProgramResult, treatment) }
  return { value: treatFacts(value, treatment) }
}
