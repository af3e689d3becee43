/** Reads what the status of any object says, by the naming conventions of conditions and phases. It knows no particular kind. */
import { msSince } from '../../age.js'
import { type Fields, fieldsOf, itemsOf, textOf } from './fields.js'

export interface Failure {
  /** The field that shows the problem, such as "Ready is False (BuildFailed)". */
  readonly sign: string
  readonly message: string
}

/** An operator can take this long to create what an object describes. */
export const progressMs = 10 * 60_000

/** These conditions sum up the others. */
const summary = /^(?:Ready|Available|Healthy)$/
const badSummary = /^(?:Stalled|Degraded|Failed)$|^(?!No[A-Z]).*Error$/
const goodDetail = /(?:Ready|Healthy|Succeeded|Success)$|^(?:Accepted|Installed|Reconciled|ResolvedRefs|Valid)$/
const badDetail = /^(?:NotReady$|Denied$|Invalid|Error)|(?:Degraded|Unhealthy|Failed|Failure|Errors)$/
const badReason = /Fail(?:ed|ure)|Error|Invalid|DeadlineExceeded|Aborted/
const negated = /^Not?[A-Z](?!eady$)/

const stateField = /^(?!last|previous|desired).*(?:phase|state|status|health)$/i
const badState = /(?:fail(?:ed|ure)?|error(?:ed)?|degraded|invalid|rejected|unhealthy)$|^(?:failed|error|invalid)|^red$/i
const heldState = /^(?:paused|suspended|stopped|hibernated)$/i
const errorFields = ['error', 'errorMessage', 'failureMessage']
const finishFields = ['completionTime', 'completionTimestamp', 'completedAt', 'finishedAt', 'endTime', 'failureTime']

/** Includes the conditions that the policies of Gateway API have for each object that they apply to. */
export function conditionsIn(status: Fields): readonly Fields[] {
  return [status, ...itemsOf(status.ancestors)].flatMap(({ conditions }) => itemsOf(conditions))
}

/** Returns the failure that the status reports, if any. */
export function failureIn(status: Fields, nowMs: number): Failure | undefined {
  const conditions = conditionsIn(status)
  const isWorking = reportsWorking(status)
  const isReady = conditions.some((each) => each.type === 'Ready' && each.status === 'True')
  const condition =
    conditions.find((each) => isFailedSummary(each, isReady, nowMs)) ??
    conditions.find((each) => !isReady && isFailedDetail(each, isWorking))
  if (condition) {
    const reason = textOf(condition.reason)
    const sign = `${textOf(condition.type)} is ${textOf(condition.status) || 'set'}${reason ? ` (${reason})` : ''}`
    return { sign, message: textOf(condition.message) }
  }
  const state = failedState(status)
  if (state) return { sign: `its ${state.field} is ${state.word}`, message: state.message }
  const message = isWorking ? '' : errorIn(status)
  return message ? { sign: 'its status has an error', message } : undefined
}

/** Returns whether a condition that sums up the status is true. */
export function reportsWorking(status: Fields): boolean {
  return conditionsIn(status).some((each) => summary.test(textOf(each.type)) && each.status === 'True')
}

/** Returns whether the status says that the object was stopped on purpose. */
export function reportsHold(status: Fields): boolean {
  return (
    itemsOf(status.conditions).some((each) =>
      heldState.test(textOf(each.status === 'True' ? each.type : each.type === 'Ready' && each.reason)),
    ) || Object.entries(status).some(([field, value]) => stateField.test(field) && heldState.test(textOf(value)))
  )
}

/** Returns the time at which a run, such as a backup, ended. */
export const finishTimeIn = (status: Fields): string | undefined => finishFields.map((field) => textOf(status[field])).find(Boolean)

/** Returns the text of a field that exists only for errors. */
export function errorIn(status: Fields): string {
  return errorFields.map((field) => textOf(status[field]) || textOf(fieldsOf(status[field]).message)).find(Boolean) ?? ''
}

interface State {
  readonly field: string
  readonly word: string
  readonly message: string
}

/** Finds a field such as `phase`, `jobState` or `health.status` whose first word means a failure. */
export function failedState(status: Fields): State | undefined {
  const states = Object.entries(status).flatMap(([field, value]) => {
    if (!stateField.test(field)) return []
    const nested = fieldsOf(value)
    // A part that has ended, such as the last operation, is history.
    const inner = finishTimeIn(nested) ? '' : textOf(nested.status) || textOf(nested.state) || textOf(nested.phase)
    const text = textOf(value) || inner
    const [word = ''] = /^\w{1,64}/.exec(text) ?? []
    const around = inner ? nested : status
    const message = textOf(around.message) || errorIn(around) || textOf(around.reason) || (text === word ? '' : text)
    return [{ field, word, message }]
  })
  return states.find(({ word }) => badState.test(word) && !negated.test(word))
}

/** The conditions of Argo CD have no status. They exist only while they apply. */
function isFailedSummary({ type, status = 'True', lastTransitionTime }: Fields, isReady: boolean, nowMs: number): boolean {
  if (status === 'True') return badSummary.test(textOf(type))
  if (status === 'Unknown') return type === 'Ready' && msSince(nowMs, textOf(lastTransitionTime)) > progressMs
  // An object that is Ready can still fail to apply its latest spec.
  return status === 'False' && (type === 'Synced' || (!isReady && summary.test(textOf(type))))
}

function isFailedDetail({ type, status, reason }: Fields, isWorking: boolean): boolean {
  const name = textOf(type)
  if (badDetail.test(name) || badSummary.test(name)) return status === 'True' && !negated.test(name)
  if (status !== 'False') return false
  return (badReason.test(textOf(reason)) && !negated.test(textOf(reason))) || (!isWorking && goodDetail.test(name))
}
