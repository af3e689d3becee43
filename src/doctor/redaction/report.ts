/**
 * Removes the values of specs from a finished diagnosis, so that no check has to. It applies the allowlist of bundles, wherever the value
 * came from: a spec, or an event, a status or a log that repeats it. It learns only from objects, and never from a log.
 */
import { sameJson } from '../../api/same-json.js'
import { Names } from '../bundle/redaction/names.js'
import { treatList } from '../bundle/redaction/objects.js'
import { isPlain, privateParts } from '../bundle/redaction/private-parts.js'
import { Redactor } from '../bundle/redaction/redactor.js'
import { hiddenText } from '../changes/difference-text.js'
import { isCustomGroup } from '../checks/resources/custom-objects.js'
import type { ClusterView, ReadObjects } from '../cluster-view.js'
import type { Cause, Diagnosis } from '../diagnose.js'
import { hiddenMark, Replacer } from './replacer.js'

interface Filter {
  text(text: string): string
  isSafeCommand(command: string): boolean
}

const commandsOmitted = 'The commands contain hidden values, so pass --show-values to get them.'
/** The allowlist never keeps these parts of a URL, so they need no spec. A URL can also come from a Secret. */
const urlUser = /(?<=:\/\/)[^\s"/]+(?=@)/g
/** The API server adds a timeout to the URL of every webhook. */
const urlQuery = /(\/[^\s"?/]*\?)(?!timeout=\d+s")[^\s"\\]*[^\s"'\\.,:;)\]]/g

/** Returns the diagnosis as the user may see it. */
export function redactedReport(diagnosis: Diagnosis, cluster: ClusterView | undefined): Diagnosis {
  const { causes, observations, notChecked, tooYoung } = diagnosis
  if (!cluster || cluster.showsValues || [causes, observations, notChecked, tooYoung].every(({ length }) => length === 0)) return diagnosis
  const filter = filterOf(cluster.objectsRead())
  const redacted: Diagnosis = {
    ...diagnosis,
    causes: causes.map((cause) => redactedCause(cause, filter)),
    observations: observations.map((cause) => redactedCause(cause, filter)),
    notChecked: notChecked.map((each) => ({ ...each, why: filter.text(each.why) })),
    tooYoung: tooYoung.map((each) => ({ ...each, state: filter.text(each.state) })),
  }
  return sameJson(redacted, diagnosis) ? diagnosis : { ...redacted, hidesValues: true }
}

/** Redacts a cause, except for its changes (see changes/disclosure.ts), and its rollbacks and retries, which only name objects. */
function redactedCause(cause: Cause, { text, isSafeCommand }: Filter): Cause {
  // Drop the commands if one would write a placeholder to the cluster.
  const keepsCommands = cause.commands.every(isSafeCommand)
  const advice = keepsCommands ? text(cause.advice) : `${text(cause.advice)} ${commandsOmitted}`
  return {
    ...cause,
    cause: text(cause.cause),
    about: cause.about.map((subject) => ({ ...subject, name: text(subject.name) })),
    evidence: cause.evidence.map(text),
    leadsTo: cause.leadsTo.map(text),
    advice,
    remedy: keepsCommands ? advice + cause.remedy.slice(cause.advice.length) : advice,
    commands: keepsCommands ? cause.commands : [],
  }
}

function filterOf(lists: readonly ReadObjects[]): Filter {
  const names = new Names()
  for (const { items, group } of lists) treatList({ items }, isCustomGroup(group), names)
  const redactor = new Redactor(names, { hide: (value) => value && hiddenMark })
  const parts = [...privateParts(lists, names)].map((part) => [part, part.startsWith('/') ? `/${hiddenMark}` : hiddenMark] as const)
  // Keep the names that settings mention, such as the host that an init container waits for, although they may not exist.
  for (const name of names.mentioned()) names.name(name)
  // In a whole command line, even a known word such as "admin" can be hidden.
  const lines = [...names.commands].map(
    ([line, { words, options }]) => [line, redactor.command(words, options).join(' ').trim().replace(/\s+/g, ' ')] as const,
  )
  const inText = new Replacer([...parts, ...lines], redactor.keeps)
  // Ignore phrases and plain words, which a script in the cluster can share with a command of the doctor.
  const inCommands = new Replacer(
    parts.filter(([part]) => !part.includes(' ') && !isPlain(part)),
    redactor.keeps,
  )
  return {
    text: (text) =>
      inText.replace(text).replace(urlUser, hiddenMark).replace(urlQuery, `$1${hiddenMark}`).replaceAll(hiddenMark, hiddenText),
    isSafeCommand: (command) => inCommands.replace(command) === command,
  }
}
