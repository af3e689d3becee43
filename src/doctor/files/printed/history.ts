/** Orders the events of an object, and tells the warnings that still apply from those that a later event has ended. */
import { isAdvisory, isWarning } from '../../snapshot/warnings.js'
import type { Entry } from './inventory.js'
import type { EventRow } from './text/event-row.js'

export interface History {
  /** The events without the warnings that have ended, oldest first. */
  readonly events: readonly EventRow[]
  /** The warnings that can explain the present state, oldest first. */
  readonly warnings: readonly EventRow[]
  /** The warnings that have ended or that stop nothing. */
  readonly harmless: readonly EventRow[]
}

/** Each step of a start, with the later events that show its success. The patterns match "REASON MESSAGE". */
const steps: readonly (readonly [warning: RegExp, success: RegExp])[] = [
  [/^FailedScheduling /, /^(?:Scheduled|Pull\w+|Created|Started|BackOff|Failed(?:Mount|AttachVolume|CreatePodSandBox)?) /],
  [/^(?:Failed(?:Mount|AttachVolume|CreatePodSandBox)|NetworkNotReady) /, /^(?:Pulling|Pulled|Created|Started) /],
  [/^FailedAttachVolume /, /^SuccessfulAttachVolume /],
  [/^FailedCreate /, /^SuccessfulCreate /],
  [/^ProvisioningFailed /, /^ProvisioningSucceeded /],
]
/** The kubelet reports these warnings before it has started any container. */
const beforeContainers = /^(?:Failed(?:Scheduling|AttachVolume|CreatePodSandBox)|NetworkNotReady)$/

/** Working clusters report these as a kubelet starts or a pod is deleted. */
const routine = /^(?:InvalidDiskCapacity|Rebooted) |^FailedScheduling skip schedule deleting pod/

const textOf = ({ reason, message }: EventRow): string => `${reason} ${message}`

export function historyOf({ events: printed, isWorking }: Entry, hasStarted: boolean): History {
  const sorted = inOrder(printed)
  const successes = steps.map(([, success]) => sorted.findLastIndex((event) => success.test(textOf(event))))
  const hasEnded = (event: EventRow, at: number): boolean =>
    (hasStarted && beforeContainers.test(event.reason)) ||
    steps.some(([warning], step) => warning.test(textOf(event)) && (successes[step] ?? -1) > at)
  const ended = new Set(sorted.filter((event, at) => event.type === 'Warning' && hasEnded(event, at)))
  const all = sorted.filter((event) => isWarning(asEvent(event)))

  const harmless = new Set(
    all.filter((event) => ended.has(event) || isWorking || routine.test(textOf(event)) || isAdvisory(asEvent(event))),
  )
  return {
    events: sorted.filter((event) => !ended.has(event)),
    warnings: all.filter((event) => !harmless.has(event)),
    harmless: [...harmless],
  }
}

function asEvent({ type, reason, message, component }: EventRow): Parameters<typeof isWarning>[0] {
  return { metadata: {}, involvedObject: {}, type, reason, message, source: { component } }
}

/** Ages are rounded, and a warning that has repeated has probably outlasted the other events of its age. */
const isRepeatedWarning = ({ type, count = 1 }: EventRow): boolean => type === 'Warning' && count > 1

/** An event of unknown age gets that of the next one, because a description prints its events in order. */
function inOrder(events: readonly EventRow[]): readonly EventRow[] {
  let laterAgeMs = 0
  const aged = events.toReversed().map((event) => {
    laterAgeMs = event.ageMs ?? laterAgeMs
    return { ...event, ageMs: laterAgeMs }
  })
  return aged.toReversed().toSorted((a, b) => b.ageMs - a.ageMs || Number(isRepeatedWarning(a)) - Number(isRepeatedWarning(b)))
}
