/** Formats a diagnosis as text. */
import { counted } from '../../base/counted.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { Cause, Diagnosis } from '../../doctor/diagnose.js'
import { subjectText } from '../../doctor/subject.js'
import { grouped } from '../../doctor/workloads.js'

const effectsMax = 8

/** `name` is the display name of the cluster. `isFromFiles` is true for a diagnosis of exported objects. */
export function reportText(
  { verdict, causes, observations, tooYoung, recentChanges, hidesValues, notChecked, checked, trafficTried }: Diagnosis,
  name: string,
  { isFromFiles = false }: { readonly isFromFiles?: boolean } = {},
): string {
  const failures = causes.filter(({ isRisk }) => !isRisk)
  const risks = causes.filter(({ isRisk }) => isRisk)
  const summary = {
    healthy: isFromFiles ? 'no failures found in the data that the files contain' : 'no failures found',
    unhealthy: `${counted(failures.length, 'root cause')} found`,
    inconclusive: 'inconclusive',
  }
  return [
    `${escapeLine(name)}: ${summary[verdict]}${risks.length > 0 ? `, ${counted(risks.length, 'risk')}` : ''} (${counted(checked, 'check')})`,
    ...failures.map((cause, at) => causeText(cause, `${at + 1}. `)),
    ...risks.map((cause) => causeText(cause, 'Risk: ')),
    ...(observations.length > 0 ? [observationsText(observations)] : []),
    ...(verdict === 'inconclusive' ? [inconclusiveText(notChecked)] : []),
    ...(tooYoung.length > 0 ? [tooYoungText(tooYoung)] : []),
    ...(recentChanges.length > 0 ? [['Changed in the last hour:', ...recentChanges.map(indented)].map(escapeLine).join('\n')] : []),
    ...(hidesValues ? [hiddenValuesText] : []),
    ...(notChecked.length > 0 ? [notCheckedText(notChecked)] : []),
    ...(trafficTried === false ? [isFromFiles ? filesText : noTrafficText] : []),
  ].join('\n\n')
}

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

const noTrafficText = 'No traffic was tried. With --probe, the doctor tests DNS, Services and the pod network from temporary pods.'

const filesText =
  'Files cannot show traffic, the state of hosts, or recent errors in the logs of ready pods. For a full diagnosis, run the doctor on the cluster.'

const observationsMax = 5

function observationsText(observations: readonly Cause[]): string {
  const more = observations.length - observationsMax
  return [
    'Observed, with no other sign of harm:',
    ...observations.slice(0, observationsMax).map(({ cause }) => escapeLine(indented(cause))),
    ...(more > 0 ? [`  and ${more} more, which -o json lists`] : []),
  ].join('\n')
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

/** Groups the skipped checks by reason, because many usually share one. */
function notCheckedText(notChecked: Diagnosis['notChecked']): string {
  const reasons = grouped(notChecked, ({ why }) => why)
  return [
    'Not checked:',
    ...reasons.map(
      (alike) =>
        `  ${alike.length > checksMax ? counted(alike.length, 'check') : alike.map(({ check }) => check).join(', ')}: ${escapeLine(alike[0].why)}`,
    ),
  ].join('\n')
}
