/** Reads what the status of any object says, by the naming conventions of conditions and phases. It knows no particular kind. */
import { isRecord } from '../../base/record.js'
import { msSince } from '../objects/age.js'
import { type Fields, fieldsOf, itemsOf, textOf } from '../objects/fields.js'

export interface Failure {
  /** The field that shows the problem, such as "Ready is False (BuildFailed)". */
  readonly sign: string
  readonly message: string
  /** True if a health check of the object's parts has failed. */
  readonly isHealthCheck?: boolean
}

/** An operator can take this long to create what an object describes. */
export const progressMs = 10 * 60_000

/** These conditions sum up the others. */
const summary = /^(?:Ready|Available|Healthy)$/
const badSummary = /^(?:Stalled|Degraded|Failed|Failing)$|^(?!No[A-Z]).*Error$/
const goodDetail = /(?:Ready|Healthy|Succeeded|Success)$|^(?:Accepted|Installed|Reconciled|ResolvedRefs|Valid)$/
const badDetail = /^(?:NotReady$|Denied$|Invalid|Error)|(?:Degraded|Unhealthy|Failed|Failure|Errors)$/
const badReason = /Fail(?:ed|ure)|Error|Invalid|DeadlineExceeded|Aborted/
const negated = /^Not?[A-Z](?!eady$)/

const stateField = /^(?!last|previous|desired).*(?:phase|state|status|health)$/i
const badState = /(?:fail(?:ed|ure)?|error(?:ed)?|degraded|invalid|rejected|unhealthy)$|^(?:failed|error|invalid)|^red$/i
const heldState = /(?:^|\/)(?:paused|suspended|stopped|hibernat(?:ed|ion))$|cancell?ed$/i
const doneState = /^(?:succeeded|successful|completed?)$/i
const waitingState = /^(?:pending|creating|provisioning|initializing|reconciling|updating)$/i
const errorFields = ['error', 'errorMessage', 'failureMessage', 'failureReason', 'validationErrors', 'errors']
/** These fields explain a failed state, but can also outlast it. */
const detailFields = ['trace', 'lastError', 'description', 'phaseReason', 'reason']
const finishFields = ['completionTime', 'completionTimestamp', 'completedAt', 'finishedAt', 'endTime', 'failureTime', 'stoppedAt']

/** Includes the conditions that the policies of Gateway API have for each object that they apply to. */
export function conditionsIn(status: Fields): readonly Fields[] {
  return [status, ...itemsOf(status.ancestors)].flatMap(({ conditions }) => itemsOf(conditions))
}

/** Returns the failure that the status reports, if any. */
export function failureIn(status: Fields, nowMs: number): Failure | undefined {
  const conditions = conditionsIn(status)
  const isWorking = reportsWorking(status)
  const isReady = conditions.some((each) => each.type === 'Ready' && each.status === 'True')
  // An operator that sums up its failures has already weighed the details.
  const isSound =
    isReady || (isWorking && conditions.some((each) => /^(?:Degraded|Failing)$/.test(textOf(each.type)) && each.status === 'False'))
  const condition =
    conditions.find((each) => isFailedSummary(each, isReady, nowMs)) ??
    conditions.find((each) => !isSound && isFailedDetail(each, isWorking))
  if (condition) {
    const reason = textOf(condition.reason)
    const sign = `${textOf(condition.type)} is ${textOf(condition.status) || 'set'}${reason ? ` (${reason})` : ''}`
    // Add the details, because a summary often only says that a part has failed.
    const details = conditions.filter((each) => !isSound && isFailedDetail(each, true))
    const messages = [condition, ...details].map(({ message }) => textOf(message)).concat(isWorking ? [] : errorIn(status))
    return { sign, message: mostSpecific(messages), isHealthCheck: /health/i.test(textOf(condition.type) + reason) }
  }
  const state = failedState(status)
  if (state)
    return { sign: `its ${state.field} is ${state.word}`, message: state.message, isHealthCheck: /health/i.test(state.field + state.word) }
  const message = isWorking || reportsSuccess(status) ? '' : errorIn(status)
  return message ? { sign: 'its status has an error', message } : undefined
}

/** Returns whether a condition that sums up the status is true. */
export function reportsWorking(status: Fields): boolean {
  return conditionsIn(status).some((each) => summary.test(textOf(each.type)) && each.status === 'True')
}

/** Returns the longest message, because a summary is shorter than the error behind it. */
export const mostSpecific = (messages: readonly string[]): string => messages.reduce((a, b) => (b.length > a.length ? b : a), '')

const hasState = (status: Fields, state: RegExp): boolean =>
  [status.phase, status.state, status.status].some((value) => state.test(textOf(value)))

/** Returns whether the status is that of a run that has succeeded. */
export function reportsSuccess(status: Fields): boolean {
  return hasState(status, doneState) || conditionsIn(status).some((each) => each.type === 'Succeeded' && each.status === 'True')
}

/** Returns whether the controller says that it is still at work. */
export const reportsWaiting = (status: Fields): boolean => hasState(status, waitingState)

/** Returns whether the status says that the object was stopped on purpose. */
export function reportsHold(status: Fields): boolean {
  return (
    itemsOf(status.conditions).some((each) =>
      heldState.test(textOf(each.status === 'True' ? each.type : (each.type === 'Ready' || each.type === 'Succeeded') && each.reason)),
    ) || Object.entries(status).some(([field, value]) => stateField.test(field) && heldState.test(textOf(value)))
  )
}

/** Returns the time at which the condition Failed became true. */
export function failedAt(status: Fields): string | undefined {
  const failed = conditionsIn(status).find((each) => each.type === 'Failed' && each.status === 'True')
  return textOf(failed?.lastTransitionTime) || textOf(failed?.lastUpdateTime) || undefined
}

/** Returns whether the object reports that it does its job, and no failure other than the condition Degraded. */
export function isOnlyDegraded(status: Fields, nowMs: number): boolean {
  const conditions = conditionsIn(status).filter(({ type }) => type !== 'Degraded')
  const rest = { ...status, conditions }
  const isApplied = conditions.some((each) => each.type === 'Applied' && each.status === 'True')
  return (isApplied || reportsWorking(rest)) && !failureIn(rest, nowMs) && failureIn(status, nowMs) !== undefined
}

/** Returns the time at which a run, such as a backup, ended. */
export const finishTimeIn = (status: Fields): string | undefined => finishFields.map((field) => textOf(status[field])).find(Boolean)

/** Returns the text of a field that exists only for errors. */
export const errorIn = (status: Fields): string => firstMessage(status, errorFields)

/** A field holds a string, an object with a message, or a list of either. The frames of a stack trace are left out. */
function firstMessage(status: Fields, fields: readonly string[]): string {
  const messages = fields.flatMap((field) => status[field]).map((value) => textOf(value) || textOf(fieldsOf(value).message))
  return messages.find(Boolean)?.replace(/\n\t.*/g, '') ?? ''
}

/** Finds a field such as `phase`, `jobState` or `health.status` whose first word means a failure. */
export function failedState(status: Fields): Readonly<Record<'field' | 'word' | 'message', string>> | undefined {
  const states = Object.entries(status).flatMap(([field, value]) => {
    if (!stateField.test(field)) return []
    const nested = fieldsOf(value)
    // A part that has ended, such as the last operation, is history.
    const inner = finishTimeIn(nested) ? '' : textOf(nested.status) || textOf(nested.state) || textOf(nested.phase)
    const text = textOf(value) || inner
    const [word = ''] = /^\w{1,64}/.exec(text) ?? []
    const around = inner ? nested : status
    const message = firstMessage(around, ['message', ...errorFields, ...detailFields]) || (text === word ? '' : text)
    return [{ field, word, message }]
  })
  return states.find(({ word }) => badState.test(word) && !negated.test(word))
}

/** Returns whether a summary condition reports a failure. Argo CD's have no status, and exist only while they apply. */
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

/** A failure in a part of a status, such as a task of a connector or a step of a workflow. */
export interface NestedFailure extends Failure {
  /** Whether it shows that the object fails now. Otherwise, it can only explain a failure that the object reports itself. */
  readonly isCurrent: boolean
}

const depthMax = 6
/** Records of the past, copies of a spec, the findings of an audit, and the fields that `failureIn` reads. */
const skipped = /^(?:previous|desired|conditions$|ancestors$)|(?:history|events|attempts|spec|template|violations|report)$/i
const pastField = /^last(?!Operation)|(?:backups|runs|results)$/i

/** Returns the most specific failure that has a message. Current failures come first. */
export function nestedFailureIn(status: Fields): NestedFailure | undefined {
  // A failed operation still matters while the desired state is not applied.
  const isBehind = fieldsOf(status.sync).status === 'OutOfSync'
  const isWorking = reportsWorking(status)
  const isDone = reportsSuccess(status) || (fieldsOf(status.health).status === 'Healthy' && !isBehind)

  function failuresIn(value: unknown, path: readonly string[], isInPast: boolean): readonly NestedFailure[] {
    if (path.length > depthMax || !(isRecord(value) || Array.isArray(value))) return []
    const part = fieldsOf(value)
    const isPast = isInPast || reportsSuccess(part) || (finishTimeIn(part) !== undefined && !isBehind)
    const inner = Object.entries(value).flatMap(([field, each]) =>
      skipped.test(field) ? [] : failuresIn(each, [...path, field], isPast || pastField.test(field)),
    )
    // With the time 0, a condition that is only Unknown is never overdue.
    const failure = path.length > 0 ? failureIn(part, 0) : undefined
    if (!failure?.message) return inner
    // An object that works can have parts that are not ready, such as a standby.
    const isCurrent = !isPast && (!isWorking || failedState(part) !== undefined)
    const isHealthCheck = failure.isHealthCheck || path.some((field) => /health/i.test(field))
    return [...inner, { sign: `in status.${path.join('.')}, ${failure.sign}`, message: failure.message, isCurrent, isHealthCheck }]
  }

  const failures = failuresIn(status, [], isDone)
  return failures.find(({ isCurrent }) => isCurrent) ?? failures[0]
}
