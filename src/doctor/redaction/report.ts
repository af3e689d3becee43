/**
 * Removes credentials from a finished diagnosis, so that no check has to. It hides the private values of specs and Secrets wherever they
 * are: in a spec, or in an event, a status or a log that repeats them. It learns only from objects, and never from a log.
 */
import { sameJson } from '../../api/same-json.js'
import type { ClusterView } from '../reads/cluster-view.js'
import type { Cause, Diagnosis } from '../verdict/diagnose.js'
import { type Filter, filtersOf, secretsFilter, textFilter } from './filter.js'

const containCredential = 'The commands are left out, because they contain a credential.'

/** Returns the diagnosis as the user may see it. Without a cluster, only the format or the position of a credential gives it away. */
export function redactedReport(diagnosis: Diagnosis, cluster?: ClusterView): Diagnosis {
  if (!cluster) return filtered(diagnosis, () => textFilter, containCredential)
  const { causes, observations, evidence, notChecked, tooYoung } = diagnosis
  if ([causes, observations, evidence.entries, notChecked, tooYoung].every(({ length }) => length === 0)) return diagnosis
  if (cluster.showsValues) {
    const filter = secretsFilter(cluster.objectsRead(), cluster.secretsRead())
    return filtered(diagnosis, () => filter, containCredential)
  }
  const commandsOmitted = 'The commands contain hidden values, so pass --show-values to get them.'
  const redacted = filtered(diagnosis, filtersOf(cluster.objectsRead(), cluster.secretsRead()), commandsOmitted)
  return sameJson(redacted, diagnosis) ? diagnosis : { ...redacted, hidesValues: true }
}

function filtered(diagnosis: Diagnosis, filterFor: (entry: object) => Filter, commandsOmitted: string): Diagnosis {
  const { causes, observations, evidence, notChecked, tooYoung } = diagnosis
  return {
    ...diagnosis,
    causes: causes.map((cause) => redactedCause(cause, filterFor(cause), commandsOmitted)),
    observations: observations.map((cause) => redactedCause(cause, filterFor(cause), commandsOmitted)),
    evidence: { ...evidence, entries: evidence.entries.map((each) => ({ ...each, text: filterFor(each).text(each.text, 'program') })) },
    notChecked: notChecked.map((each) => ({ ...each, why: filterFor(each).text(each.why, 'doctor') })),
    tooYoung: tooYoung.map((each) => ({ ...each, state: filterFor(each).text(each.state, 'program') })),
  }
}

/** Redacts a cause, except for its changes (see changes/disclosure.ts), and its rollbacks and retries, which only name objects. */
function redactedCause(cause: Cause, { text, isSafeCommand }: Filter, commandsOmitted: string): Cause {
  // Drop the commands if one would write a placeholder to the cluster.
  const keepsCommands = cause.commands.every(isSafeCommand)
  const advice = text(cause.advice, 'doctor') + (keepsCommands ? '' : ` ${commandsOmitted}`)
  // A sentence quotes another program after a colon.
  const sentence = (line: string): string => text(line, line.includes(': ') ? 'program' : 'doctor')
  return {
    ...cause,
    cause: sentence(cause.cause),
    about: cause.about.map((subject) => ({ ...subject, name: text(subject.name, 'doctor') })),
    evidence: cause.evidence.map((line) => text(line, 'program')),
    leadsTo: cause.leadsTo.map(sentence),
    advice,
    remedy: keepsCommands ? advice + cause.remedy.slice(cause.advice.length) : advice,
    commands: keepsCommands ? cause.commands : [],
  }
}
