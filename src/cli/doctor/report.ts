/** Formats a diagnosis as text. */
import { counted } from '../../base/counted.js'
import { type InputAccount, inputDetails, inputLine } from '../../base/input-account.js'
import { sh } from '../../base/shell-word.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { Cause, Diagnosis } from '../../doctor/verdict/diagnose.js'
import type { Fallback } from '../../doctor/host/host.js'
import { evidenceCheck } from '../../doctor/signs/account.js'
import { subjectText } from '../../doctor/objects/subject.js'
import { grouped } from '../../doctor/objects/workloads.js'

const effectsMax = 8

interface ReportOptions {
  /** It is true for a diagnosis of exported objects. */
  readonly isFromFiles?: boolean
  /** Lists everything that was not checked, instead of one line about it. */
  readonly isVerbose?: boolean
  /** It is true if the user passed --probe. If no traffic was tried anyway, the skipped checks give the reason. */
  readonly isProbed?: boolean
}

/** `name` is the display name of the cluster. */
export function reportText(
  diagnosis: Diagnosis & { readonly input?: InputAccount },
  name: string,
  { isFromFiles = false, isVerbose = false, isProbed = false }: ReportOptions = {},
): string {
  const { verdict, causes, observations, tooYoung, recentChanges, hidesValues, notChecked, checked, trafficTried, fallback } = diagnosis
  const failures = causes.filter(({ isRisk }) => !isRisk)
  const risks = causes.filter(({ isRisk }) => isRisk)
  const decisive = observations.filter(({ isDecisive }) => isDecisive)
  const observed = observations.filter(({ isDecisive, check }) => !isDecisive && check !== evidenceCheck)
  const unexplained = observations.filter(({ isDecisive, check }) => !isDecisive && check === evidenceCheck)
  const summary = {
    healthy: isFromFiles ? 'no failures found in the data that the files contain' : 'no failures found',
    unhealthy: `${counted(failures.length, 'root cause')} found`,
    inconclusive: 'inconclusive',
  }
  const limits = isVerbose ? notCheckedList(notChecked) : notCheckedSummary(notChecked, verdict)
  if (diagnosis.input) limits.push(...[inputLine(diagnosis.input), ...(isVerbose ? inputDetails(diagnosis.input) : [])].map(escapeLine))
  if (trafficTried === false) limits.push(isFromFiles ? filesText : noTrafficText(isProbed))

  return [
    `${escapeLine(name)}: ${summary[verdict]}${risks.length > 0 ? `, ${counted(risks.length, 'risk')}` : ''} (${counted(checked, 'check')})`,
    ...(fallback ? [fallbackText(fallback)] : []),
    ...failures.map((cause, at) => causeText(cause, `${at + 1}. `)),
    ...decisive.map((cause) => causeText(cause, 'Error: ')),
    ...risks.map((cause) => causeText(cause, 'Risk: ')),
    ...(observed.length > 0 ? [observationsText(observed)] : []),
    ...unexplainedText(unexplained, diagnosis.evidence),
    ...(verdict === 'inconclusive' ? [inconclusiveText(notChecked)] : []),
    ...(tooYoung.length > 0 ? [tooYoungText(tooYoung)] : []),
    ...(recentChanges.length > 0 ? [['Changed in the last hour:', ...recentChanges.map(indented)].map(escapeLine).join('\n')] : []),
    ...(hidesValues ? [hiddenValuesText] : []),
    ...(limits.length > 0 ? [limits.join('\n')] : []),
  ].join('\n\n')
}

const fallbackText = ({ node, server }: Fallback): string =>
  escapeLine(
    `The endpoint does not respond, so the doctor used the API server on ${node}. To do the same there, run kubectl with ${sh`--server=${server}`}.`,
  )

const retryText = 'After the fix, Kubernetes can take minutes to try again. To skip the wait, run:'
const rollbackText = (scope: Cause['rollbackScope']): string =>
  `If the first change caused the failure, you can undo it instead${scope === 'release' ? ', with the rest of its release' : ''}:`
const indented = (command: string) => `  ${command}`

function causeText(
  { cause, confidence, evidence, leadsTo, changes, advice, commands, rollback, rollbackScope, retry }: Cause,
  mark: string,
): string {
  const more = leadsTo.length - effectsMax
  const rows = [
    ['Evidence:', evidence],
    ['Effects:', more > 1 ? [...leadsTo.slice(0, effectsMax), `and ${more} more`] : leadsTo],
    ['Changed:', changes],
    ['Next step:', [advice, ...commands.map(indented)]],
    ['Rollback:', rollback.length > 0 ? [rollbackText(rollbackScope), ...rollback.map(indented)] : []],
    ['Retry:', retry.length > 0 ? [retryText, ...retry.map(indented)] : []],
  ] as const
  const lines = rows.flatMap(([label, texts]) => texts.map((text, at) => `   ${(at === 0 ? label : '').padEnd(11)}${text}`))
  return [`${mark}${cause}${confidence === 'likely' ? ' (likely)' : ''}`, ...lines].map(escapeLine).join('\n')
}

function inconclusiveText(notChecked: Diagnosis['notChecked']): string {
  const remedies = new Set(notChecked.flatMap(({ remedy }) => remedy ?? []))
  return ['Essential checks could not run, so the cluster may have failures that are not shown.', ...remedies].map(escapeLine).join('\n')
}

const hiddenValuesText =
  'Values that could be credentials are hidden. To print them, run the doctor on the cluster or its export with --show-values.'

const noTrafficText = (isProbed: boolean): string =>
  `No traffic was tried.${isProbed ? '' : ' With --probe, the doctor tests DNS, Services and the pod network from temporary pods.'}`

const filesText = 'Files cannot show traffic or the state of hosts. For a full diagnosis, run the doctor on the cluster.'

const observationsMax = 5

function observationsText(observations: readonly Cause[]): string {
  const more = observations.length - observationsMax
  return [
    'Observed, with no other sign of harm:',
    ...observations.slice(0, observationsMax).map(({ cause }) => escapeLine(indented(cause))),
    ...(more > 0 ? [`  and ${more} more, which -o json lists`] : []),
  ].join('\n')
}

function unexplainedText(shown: readonly Cause[], { entries, cut }: Diagnosis['evidence']): string[] {
  const more = entries.filter(({ cause }) => cause === undefined).length + cut.count - shown.length
  if (shown.length === 0) return more > 0 ? [`The evidence in -o json has ${counted(more, 'other error')}.`] : []
  const lines = ['Unexplained, and new or still recurring:', ...shown.map(({ cause }) => escapeLine(indented(cause)))]
  return [[...lines, ...(more > 0 ? [`  and ${more} more, which -o json lists`] : [])].join('\n')]
}

const youngMax = 5

function tooYoungText(objects: Diagnosis['tooYoung']): string {
  const more = objects.length - youngMax
  return [
    `Too early to tell: ${counted(objects.length, 'object')} not healthy yet. Run the doctor again in a few minutes.`,
    ...objects.slice(0, youngMax).map((object) => escapeLine(`  ${subjectText(object)}: ${object.state}`)),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ].join('\n')
}

const checksMax = 5
const reasonMaxLength = 120
const verboseHint = 'For details, run the doctor with --verbose.'

/** Groups the skipped checks by reason, because many usually share one. */
function reasonsOf(notChecked: Diagnosis['notChecked']): string[] {
  return grouped(notChecked, ({ why }) => why).map((alike) => {
    const checks = alike.length > checksMax ? counted(alike.length, 'check') : alike.map(({ check }) => check).join(', ')
    return escapeLine(`${checks}: ${alike[0].why}`)
  })
}

function notCheckedList(notChecked: Diagnosis['notChecked']): string[] {
  return notChecked.length > 0 ? ['Not checked:', ...reasonsOf(notChecked).map(indented)] : []
}

/** Returns at most one line, except that it lists the reasons for an inconclusive verdict. */
function notCheckedSummary(notChecked: Diagnosis['notChecked'], verdict: Diagnosis['verdict']): string[] {
  if (verdict === 'inconclusive') {
    const essential = notChecked.filter(({ remedy }) => remedy !== undefined)
    // If no entry has a remedy, list them all, because any of them can be the reason.
    if (essential.length === 0 || essential.length === notChecked.length) return notCheckedList(notChecked)
    return [...notCheckedList(essential), `  and ${notChecked.length - essential.length} more. ${verboseHint}`]
  }

  if (notChecked.length === 0) return []
  const reasons = reasonsOf(notChecked).join('; ')
  if (reasons.length <= reasonMaxLength) return [`Not checked: ${reasons}`]
  const checks = [...new Set(notChecked.map(({ check }) => check))]
  const more = checks.length > checksMax ? ` and ${checks.length - checksMax} more` : ''
  return [escapeLine(`Not checked, or only in part: ${checks.slice(0, checksMax).join(', ')}${more}. ${verboseHint}`)]
}
