/** The sentences about the check of versions that the reports share. They are not escaped. */
import { groupBy } from '../../api/lists.js'
import type { Rehearsal } from '../../availability/rehearsal.js'
import type { AddOn, CheckedNote } from '../../availability/version-check.js'
import { counted } from '../../base/counted.js'
import { warning, warningLine, type WarningReason } from '../../base/warning.js'
import { someOf } from '../phrases.js'

const addOnLabels = { compatible: 'Compatible add-ons', unchecked: 'Unchecked add-ons' } as const

/** Returns the sentence that opens the section, or none for a rehearsal without an upgrade. */
export function versionSummary({ versions }: Rehearsal): string[] {
  if (!versions?.target) return [...(versions?.unchecked ?? [])]
  const { current = 'an unknown version', target, incompatibilities } = versions
  const count = counted(incompatibilities.length, 'incompatibility', 'incompatibilities')
  return [`Versions: ${count} found from ${current} to ${target}.`]
}

const stepOrDeprecation: WarningReason = {
  changesNoResult: 'it names a step of the upgrade or a deprecation. Signs of a failure are omissions',
}

/** Returns each warning once, after the subjects that have it. */
export function versionWarnings({ versions }: Rehearsal, namesMax: number): string[] {
  const warnings = versions?.warnings.filter(({ isOmission }) => !isOmission)
  return [...groupBy(warnings, ({ reason, fix }) => `${reason} ${fix}`)].map(([text, group]) => {
    const subjects = group.map(({ subject }) => subject)
    return warningLine(warning(`${someOf(subjects, namesMax)}: ${text}`, stepOrDeprecation))
  })
}

/** Returns the add-ons that have no finding, and the checks that were not possible. A command has its own line, so that it never wraps. */
export function versionLimits(rehearsal: Rehearsal, namesMax: number): string[] {
  return [...generalLimits(rehearsal, namesMax), ...openNotes(rehearsal).flatMap(noteLines)]
}

/** Returns the upgrade notes that the user still has to check. */
export function openNotes({ versions }: Rehearsal): CheckedNote[] {
  return (versions?.notes ?? []).filter(({ command }) => command)
}

/** Returns the sentence that limits a verdict of "passed", or none if the source has settled every note. */
export function openNotesCaveat(rehearsal: Rehearsal): string[] {
  const { length } = openNotes(rehearsal)
  return length > 0 ? [`This does not cover ${counted(length, 'unchecked upgrade note')}, which you must check yourself.`] : []
}

export function noteLines({ version, summary, command, runOn }: CheckedNote): readonly [sentence: string, command: string] {
  return [`Unchecked in ${version}: ${summary}`, `Run${runOn ? ` on ${runOn}` : ''}: ${command}`]
}

function generalLimits({ versions }: Rehearsal, namesMax: number): string[] {
  if (!versions?.target) return []
  const { addOns, unchecked } = versions
  const lists = Object.entries(addOnLabels).flatMap(([wanted, label]) => {
    const names = addOns.filter(({ status }) => status === wanted).map(addOnName)
    return names.length > 0 ? `${label}: ${someOf(names, namesMax)}.` : []
  })
  return [...lists, `Not checked: ${unchecked.join(' ')}`]
}

/** Returns the whole section except for the incompatibilities, which are risks. */
export function versionNotes(rehearsal: Rehearsal, namesMax: number): string[] {
  const notes = openNotes(rehearsal).map((note) => noteLines(note).join(' '))
  return [...versionSummary(rehearsal), ...versionWarnings(rehearsal, namesMax), ...generalLimits(rehearsal, namesMax), ...notes]
}

export function addOnName({ subject, version = 'no tag' }: AddOn): string {
  return `${subject} (${version})`
}
