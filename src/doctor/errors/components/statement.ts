/** Turns a known message into the sentences and the command of a finding. */
import { hasPlaceholder } from '../kinds/advice.js'
import { failureKindOf } from '../kinds/classify.js'
import type { Distribution } from '../kinds/distribution.js'
import type { FailureKind } from '../kinds/failure-kind.js'
import { briefMessage } from '../../logs/log-lines.js'
import { unescaped } from '../../logs/patterns.js'
import { type Component, displayName } from './component.js'
import { explainLog } from './explain-log.js'
import type { Explained } from './explained.js'
import { installationOf, worksOn } from './installations.js'
import type { Match } from './matches.js'
import { filled, filledCommand } from './message.js'

/** The words for the program that wrote a log, and for its node. */
export interface Place {
  readonly who: string
  readonly component?: Component | undefined
  readonly node?: string | undefined
  readonly distribution?: Distribution | undefined
}

export interface Statement {
  readonly cause: string
  /** The part of the line that ends the headline. */
  readonly message: string | undefined
  readonly remedy: string
  /** The command that confirms the cause on the node. */
  readonly script: string | undefined
}

/** Matches the end of klog's quoted error, and the fields after it. */
const trailingFields = /"(?: \w+=(?:"[^"]*"|\S*))*\s*$|"(?:,"[\w-]+":.*|\})$/
const othersMax = 2

export function statementOf({ row, values }: Pick<Match, 'row' | 'values'>, place: Place): Statement {
  const { who, component, node } = place
  const isKubeadm = component === 'kubeadm' || row.from?.join() === 'kubeadm'
  const distribution = isKubeadm ? 'kubeadm' : place.distribution
  const kind = row.kind && failureKindOf(values.line ?? '', { writer: 'component', distribution }, [row.kind])
  if (kind) return statementOfKind(kind, who)
  const all = { ...values, ...installationOf(distribution, component), who, node: node || 'the node' }
  const message = values.message && briefMessage(withoutTrailingFields(values.message))
  return {
    cause: filled(row.cause, all),
    message: message || undefined,
    remedy: filled(row.remedy, all).trim(),
    script: row.confirm && worksOn(distribution, row.confirm) ? filledCommand(row.confirm, all) : undefined,
  }
}

function statementOfKind({ cause, remedy, commands }: FailureKind, who: string): Statement {
  const script = commands.filter((command) => !hasPlaceholder(command)).join('; ')
  return { cause: `${who} ${cause}`, message: undefined, remedy, script: script || undefined }
}

/** Keeps a final quote that closes one in the message itself. */
function withoutTrailingFields(message: string): string {
  const text = unescaped(message)
  return text.split('"').length % 2 === 0 ? text.replace(trailingFields, '') : text
}

/** Returns the statement of a log's known message, if it has one. Its remedy also names the log's other mistakes. */
export function knownStatement(explained: Pick<Explained, 'match' | 'others'> | undefined, place: Place): Statement | undefined {
  if (!explained?.match) return undefined
  const statement = statementOf(explained.match, place)
  const others = explained.others.filter(({ row }) => row.is === 'cause' || row.is === 'exit').slice(0, othersMax)
  const remarks = others.map((each) => `The log also shows that ${statementOf(each, place).cause}.`)
  const { row, line } = explained.match
  const kind = row.isWrapper && failureKindOf(line.text, { writer: 'event', distribution: place.distribution })
  return { ...statement, remedy: [kind?.remedy ?? statement.remedy, ...remarks].join(' ') }
}

/** Explains the log of a component that has exited. It returns undefined if it has no known message of a failure. */
export function exitStatement(log: readonly string[], place: Place): Statement | undefined {
  const explained = explainLog(
    log.map((text) => ({ ms: 0, text })),
    { writer: place.component, hasExited: true },
  )
  return explained?.match?.row.is === 'warning' ? undefined : knownStatement(explained, place)
}

/** Returns the advice for a finding whose headline already quotes the error with which a component has exited. */
export function knownRemedy(log: readonly string[], component: Component | undefined): string | undefined {
  const statement = exitStatement(log, { who: component ? displayName(component) : 'it', component })
  return statement && `The log shows that ${statement.cause}. ${statement.remedy}`
}
