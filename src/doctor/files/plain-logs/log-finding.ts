/** States the result of reading one plain log as a finding. */
import { counted } from '../../../base/counted.js'
import { sh } from '../../../base/shell-word.js'
import type { Finding } from '../../findings/check.js'
import { logQuote } from '../../logs/evidence.js'
import { briefMessage } from '../../logs/log-lines.js'
import { componentSubject, machineSubject, type Subject } from '../../objects/subject.js'
import { type Component, displayName, isService, isStaticPod, logScript } from '../../errors/components/component.js'
import { withoutExitPrefix } from '../../errors/components/decisive-line.js'
import { knownStatement, type Place, type Statement } from '../../errors/components/statement.js'
import { keepsRunningAfter, isFailure } from './course.js'
import type { Reading } from './reading.js'
import type { SavedStream } from './saved-texts.js'

/** Matches the marks with which `systemctl` and pagers cut a line. */
const cut = /\S>$|…|\w\.\.\.\w/

const noRepair =
  'Working programs also log this, and the text shows no harm, so change nothing yet. If something fails, pass a later part of the log, or run the doctor on the cluster.'

const ifItFails = 'The text does not show a failure, so the next step is needed only if something does not work.'

/** A log often lacks the name of its node, so findings link to each other by the component alone. */
const subjectOf = (component: Component): Subject => componentSubject(component, '')

export function findingOf(stream: SavedStream, reading: Reading): Finding {
  const { source, node, isBackground } = stream
  const { course, match, line, isCertain, others, kind } = reading
  const place = placeOf(stream, reading)
  const { component } = place
  const statement = knownStatement(reading, place) ?? generalStatement(reading, place)
  const withholdsRepair = mayWork(stream, reading, component) && match?.row.is !== 'noise'
  const confirmation = withholdsRepair ? undefined : statement.script
  const script = kind && !withholdsRepair ? undefined : (confirmation ?? moreOfLog(stream, component))
  const advice = [
    !isFailure(course) && !withholdsRepair && match?.row.is !== 'noise' && ifItFails,
    withholdsRepair ? noRepair : statement.remedy,
    !(match && isCertain) && cut.test(line.text) && 'The line is cut, so pass the whole log.',
    script && `${confirmation ? 'To confirm the cause' : 'For more of the log'}, run this as root on ${node ?? 'the node'}.`,
  ]
  const count = match && match.lines.length > 1 ? `, which has ${counted(match.lines.length, 'such line')}` : ''
  // A hint stands for the failure that it explains, and another log may explain that better.
  const blamed = [match, ...(match?.row.is === 'hint' ? others : [])].flatMap((each) => each?.row.blames ?? [])
  return {
    cause: course === 'past' && (match ?? kind) ? `earlier in the log, ${statement.cause}` : statement.cause,
    message: statement.message,
    about: component ? [subjectOf(component), ...(node && isService(component) ? [machineSubject(node)] : [])] : [],
    because: blamed.map(subjectOf),
    evidence: [`from ${source}${count}`, { ...logQuote(line.text.trim()), isWhole: stream.isNamed }],
    remedy: advice.filter(Boolean).join(' '),
    commands: (withholdsRepair ? undefined : kind?.commands) ?? (script ? [script] : []),
    confidence: isCertain && !match?.row.isLikely ? 'certain' : 'likely',
    isClusterWide: true,
    ...(!isFailure(course) || isBackground ? { isObservation: true } : {}),
  }
}

/** Working components log errors of every kind. An application's error gets its repair, under a condition, unless the log shows that it kept running. */
function mayWork({ lines }: SavedStream, { course, match, line }: Reading, component: Component | undefined): boolean {
  if (isFailure(course)) return false
  return course === 'past' || component !== undefined || match?.row.from !== undefined || keepsRunningAfter(lines, line)
}

/** Returns the command that prints more of the log. Only a journal names its node, and there even etcd is a service. */
function moreOfLog({ program, writer, node }: SavedStream, component: Component | undefined): string | undefined {
  if (program && writer !== 'application') return sh`journalctl -t ${program} -n 100 --no-pager`
  if (node && isStaticPod(component)) return sh`journalctl -u ${component} -n 100 --no-pager`
  // The pods of a network plugin have no common name.
  return component && component !== 'network' ? logScript(component) : undefined
}

function placeOf({ writer, program, node, container, distribution }: SavedStream, { match }: Reading): Place {
  const from = match?.row.from
  const component = writer === 'application' ? undefined : (writer ?? (from?.length === 1 ? from[0] : undefined))
  const name = component ? displayName(component) : (container ?? program ?? 'the program')
  return { who: node && !match?.row.cause.includes('{node}') ? `${name} on ${node}` : name, component, node, distribution }
}

const symptoms = { exited: 'exits with an error', failing: 'logs an error', logged: 'logs an error', past: 'has logged an error' }

function generalStatement({ course, line, kind }: Reading, { who }: Place): Statement {
  return {
    cause: `${kind?.subject ?? who} ${kind?.cause ?? symptoms[course]}`,
    message: briefMessage(withoutExitPrefix(line.text)),
    remedy: kind?.remedy ?? 'The doctor cannot explain this error. Fix the problem that it names.',
    script: undefined,
  }
}
