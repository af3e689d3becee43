/** Renders a rehearsal for the terminal: the verdict, anything that could invalidate it, and then the results to act on. */
import { groupBy } from '../../api/lists.js'
import type { Rehearsal } from '../../availability/rehearsal.js'
import { counted } from '../../base/counted.js'
import { inputDetails, inputLine } from '../../base/input-account.js'
import { escapeLine } from '../../base/terminal-text.js'
import { warningLine } from '../../base/warning.js'
import { wrapText } from '../../base/wrap-text.js'
import type { Evaluation } from '../gate/evaluate.js'
import { someOf } from '../phrases.js'
import { type Finding, findingsOf } from './findings.js'
import { otherSubjects, restLine } from './rest.js'
import { assumptionNotes, effectNotes, headline, staleNotes, upgradeNotes, verdictText } from './summary.js'
import { unknownNeedNotes } from './unknown-needs.js'
import { urgentOf } from './urgent.js'
import { versionLimits, versionSummary, versionWarnings } from './versions.js'

/** The lines of one finding or note. */
type Block = readonly string[]

/** The lines of some results, and the findings that they explain or name. */
interface Results {
  readonly lines: readonly string[]
  readonly shown: readonly Finding[]
}

const width = 100
const resultLinesMax = 26
const blockedLinesMax = 24
const omissionLinesMax = 12
const versionLinesMax = 20
const notesMax = 3
const remainingNamesMax = 8
const addOnsMax = 12

/** Returns a report with the results to act on, or with `isComplete`, one that leaves nothing out. */
export function reportText(evaluation: Evaluation, isComplete: boolean): string {
  const { rehearsal, risks } = evaluation
  const limit = (max: number): number => (isComplete ? Number.POSITIVE_INFINITY : max)
  const namesMax = limit(3)
  const all = findingsOf(risks, { isComplete, namesMax, fixes: rehearsal.fixes })
  const omissions = all.filter(({ topic }) => topic === 'omitted')
  const results = all.filter(({ topic }) => topic !== 'omitted' && topic !== 'incompatible')
  const { lines, shown } = isComplete ? { lines: results.flatMap(blockOf), shown: results } : urgentResults(all)
  // An unknown outcome cannot undo a failure, but it leaves any other verdict in doubt.
  const unknown = evaluation.verdict === 'failed' || isComplete ? [] : results.filter(isToleratedUnknown)
  const notes = [effectNotes(rehearsal, namesMax), staleNotes(evaluation)]
  const shownNotes = notes.flatMap((each) => each.slice(0, limit(notesMax)))
  // A warning changes no verdict, but it can explain a pod that does not start.
  const warnings = rehearsal.warnings.slice(0, limit(omissions.length > 0 ? notesMax : 0))
  const hiddenNotes = notes.flat().length - shownNotes.length + rehearsal.warnings.length - warnings.length
  return [
    ...paragraph(headline(rehearsal)),
    ...paragraph(verdictText(evaluation)),
    '',
    ...omissionLines(omissions, limit(omissionLinesMax), isComplete),
    ...unknownLines(evaluation, unknown, limit(remainingNamesMax)),
    ...versionLines(rehearsal, all, limit),
    ...upgradeNotes(rehearsal).flatMap((note) => [...paragraph(note), '']),
    ...lines,
    ...(shownNotes.length > 0 && lines.at(-1) ? [''] : []),
    ...shownNotes.flatMap((note) => paragraph(note)),
    ...warnings.map(warningLine),
    ...(isComplete ? [] : [restLine(results, [...shown, ...unknown], hiddenNotes)]),
    ...(rehearsal.input ? [inputLine(rehearsal.input), ...(isComplete ? inputDetails(rehearsal.input) : [])].map(escapeLine) : []),
    ...(isComplete ? paragraph(`Assumptions: ${assumptionNotes(rehearsal).join(' ')}`) : []),
  ].join('\n')
}

function isToleratedUnknown({ outcome, status }: Finding): boolean {
  return outcome === 'unknown' && status === 'tolerated'
}

/** Names the workloads whose outcome the objects leave open. */
function unknownLines(evaluation: Evaluation, unknown: readonly Finding[], namesMax: number): string[] {
  const lines = [...unknownNeedNotes(evaluation, namesMax).flatMap((note) => paragraph(note)), ...namedLines(unknown)]
  return lines.length > 0 ? [...lines, ''] : []
}

/** Blocked drains have their own share of lines, and at least one outage is explained after them. */
function urgentResults(findings: readonly Finding[]): Results {
  const { blocked, outages, advice } = urgentOf(findings)
  const blocks = firstBlocks(blocked.map(blockOf), blockedLinesMax)
  const ofOutages = outageLines(outages, resultLinesMax - blocks.flat().length)
  return {
    lines: [...blocks.flat(), ...ofOutages, ...advice.flatMap((note) => paragraph(note))],
    shown: [...blocked.slice(0, blocks.length), ...outages],
  }
}

/** Returns the blocks that fit, and lines with the worst outcome of each subject that they leave out. */
function outageLines(findings: readonly Finding[], linesMax: number): string[] {
  const blocks = firstBlocks(findings.map(blockOf), linesMax)
  for (;;) {
    const lines = [...blocks.flat(), ...namedLines(findings.slice(blocks.length), findings.slice(0, blocks.length))]
    if (blocks.length <= 1 || lines.length <= linesMax) return lines
    blocks.pop()
  }
}

function namedLines(findings: readonly Finding[], explained: readonly Finding[] = []): string[] {
  return [...groupBy(otherSubjects(findings, explained), ({ outcome }) => outcome)].flatMap(([outcome, risks]) => {
    const titles = risks.map(({ title }) => title)
    return paragraph(`${outcome.toUpperCase()}: ${someOf(titles, remainingNamesMax)}`)
  })
}

/** The section has its own share of lines, so that neither an incompatibility nor an outage displaces the other. */
function versionLines(rehearsal: Rehearsal, findings: readonly Finding[], limit: (max: number) => number): string[] {
  const blocks = findings.filter(({ outcome }) => outcome === 'incompatible').map(blockOf)
  const warnings = versionWarnings(rehearsal, limit(notesMax))
  const shown = firstBlocks(blocks, limit(versionLinesMax))
  const notes = warnings.slice(0, limit(notesMax))
  const hidden = blocks.length - shown.length + warnings.length - notes.length
  if (hidden > 0) notes.push(`Pass --all or -o json to see ${counted(hidden, 'more finding')} about versions.`)
  const lines = [
    ...versionSummary(rehearsal).flatMap((note) => paragraph(note)),
    ...shown.flat(),
    ...[...notes, ...versionLimits(rehearsal, limit(addOnsMax))].flatMap((note) => paragraph(note)),
  ]
  return lines.length > 0 ? [...lines, ''] : []
}

/** The omissions that do not fit, and the accepted ones, are still named. */
function omissionLines(omissions: readonly Finding[], linesMax: number, isComplete: boolean): string[] {
  const explained = omissions.filter(({ status }) => isComplete || status === 'new')
  const shown = firstBlocks(explained.map(blockOf), linesMax)
  const named = (label: string, findings: readonly Finding[]): string[] => {
    const names = findings.map(({ subjects }) => subjects)
    return names.length > 0 ? [...paragraph(`${label}: ${someOf(names, 6)}. Pass --all to see why.`), ''] : []
  }
  return [
    ...shown.flat(),
    ...named('NOT REHEARSED', explained.slice(shown.length)),
    ...named('NOT REHEARSED (accepted)', omissions.slice(explained.length)),
  ]
}

/** Returns the blocks that fit, and at least one. */
function firstBlocks(blocks: readonly Block[], linesMax: number): Block[] {
  let lines = 0
  return blocks.filter((block, at) => {
    lines += block.length
    return at === 0 || lines <= linesMax
  })
}

function blockOf({ label, subjects, fields, outcome }: Finding): Block {
  const lines = fields.flatMap(([name, text]) => {
    const head = `  ${name}: `.padEnd(8)
    // The message of an omission can end in a command.
    if (outcome === 'omitted' && text.includes('kubectl ')) return head + escapeLine(text)
    return paragraph(text, ' '.repeat(head.length)).map((line, at) => (at === 0 ? head + line.trimStart() : line))
  })
  return [...paragraph(`${label}: ${subjects}`), ...lines, '']
}

function paragraph(text: string, indent = ''): string[] {
  return wrapText(escapeLine(text), width, indent)
}
