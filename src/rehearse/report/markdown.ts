/** Renders a rehearsal as GitHub Flavored Markdown, for the summary of a job. */
import { counted } from '../../base/counted.js'
import { inputLine } from '../../base/input-account.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { Evaluation } from '../gate/evaluate.js'
import { type Finding, findingsOf } from './findings.js'
import { assumptionNotes, effectNotes, headline, staleNotes, upgradeNotes, verdictText } from './summary.js'
import { unknownNeedNotes } from './unknown-needs.js'
import { urgentOf } from './urgent.js'
import { versionNotes } from './versions.js'

/** GitHub rejects a step's summary above 1 MiB. Each of the 14 sections has a share, so that none can displace another. */
const sectionBytesMax = 70_000
const textLengthMax = 4_000
const namesMax = 20
const addOnsMax = 50
const plainWord = /^[("]?[A-Za-z\d]+(?:'s?)?[%)"]*$/

/** With `isComplete`, a workload appears with every scenario that affects it, and not only with its worst. */
export function reportMarkdown(evaluation: Evaluation, isComplete: boolean): string {
  const { rehearsal, risks, policy, verdict } = evaluation
  const findings = findingsOf(risks, { isComplete, namesMax, fixes: rehearsal.fixes })
  const ofTopic = (wanted: Finding['topic']): string[] => findings.filter(({ topic }) => topic === wanted).map(findingItem)
  const results = findings.filter(({ topic }) => topic !== 'omitted' && topic !== 'incompatible')
  const { blocked, outages, advice } = urgentOf(findings)
  const urgent = new Set([...blocked, ...outages])
  const others = (wanted: Finding['status']): string[] =>
    results.filter((finding) => finding.status === wanted && !urgent.has(finding)).map(findingItem)
  const risksTitle = policy.baseline ? 'New risks' : 'Risks'
  return [
    `## Rehearsal ${verdict}`,
    inline(headline(rehearsal)),
    inline(verdictText(evaluation)),
    ...(rehearsal.input ? [inline(inputLine(rehearsal.input))] : []),
    ...section('Omissions', ofTopic('omitted')),
    ...section('Caveats', unknownNeedNotes(evaluation, namesMax).map(noteItem)),
    ...section('Incompatibilities', ofTopic('incompatible')),
    ...section('Versions', versionNotes(rehearsal, addOnsMax).map(noteItem)),
    ...section('Upgrades', upgradeNotes(rehearsal).map(noteItem)),
    ...section('Blocked drains', blocked.map(findingItem)),
    ...section(verdict === 'failed' ? risksTitle : 'Outages', outages.map(findingItem)),
    ...advice.map(inline),
    ...section('Effects', effectNotes(rehearsal, namesMax).map(noteItem)),
    ...section(`Other ${risksTitle.toLowerCase()}`, others('new')),
    ...section('Milder results', others('tolerated')),
    ...section('Accepted risks', others('accepted')),
    ...section('Stale baseline entries', staleNotes(evaluation).map(noteItem)),
    ...section('Warnings', rehearsal.warnings.map(noteItem)),
    ...section('Assumptions', assumptionNotes(rehearsal).map(noteItem)),
  ].join('\n\n')
}

function section(title: string, items: readonly string[]): string[] {
  if (items.length === 0) return []
  let bytes = 0
  const shown = items.filter((item) => {
    bytes += Buffer.byteLength(item) + 1
    return bytes <= sectionBytesMax
  })
  const hidden = items.length - shown.length
  if (hidden > 0) shown.push(`- Pass \`-o json\` to see ${counted(hidden, 'more result')}.`)
  return [`### ${title}`, shown.join('\n')]
}

function findingItem({ label, subjects, fields }: Finding): string {
  return [`- **${label}:** ${inline(subjects)}`, ...fields.map(([name, text]) => `  - ${name}: ${inline(text)}`)].join('\n')
}

function noteItem(note: string): string {
  // A leading "1." would start a numbered list.
  return `- ${inline(note).replace(/^(\d+)([.)])/, '$1\\$2')}`
}

/** Puts every word that is not plain into a code span. Backslashes would not keep GitHub from linking mentions and addresses. */
function inline(text: string): string {
  const line = escapeLine(text).trim()
  const bounded = line.length > textLengthMax ? `${line.slice(0, textLengthMax)}…` : line
  return bounded.replace(/(\S+?)([.,:;]?)(?=\s|$)/g, (whole, word: string, punctuation: string) =>
    plainWord.test(word) ? whole : codeSpan(word) + punctuation,
  )
}

function codeSpan(word: string): string {
  const longestRun = Math.max(0, ...(word.match(/`+/g) ?? []).map((run) => run.length))
  const fence = '`'.repeat(longestRun + 1)
  return [fence, word, fence].join(longestRun > 0 ? ' ' : '')
}
