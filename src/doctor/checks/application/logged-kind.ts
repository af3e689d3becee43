/** Explains the error in a container's log as a kind of failure, for the findings that would only refer to the log. */
import type { Container, Pod } from '../../../api/types/core-v1.js'
import type { Advice } from '../../findings/check.js'
import { componentNamed } from '../../errors/components/component.js'
import { hasPlaceholder } from '../../errors/kinds/advice.js'
import { failureKindOf } from '../../errors/kinds/classify.js'
import { distributionIn } from '../../errors/kinds/distribution.js'
import type { Circumstances, FailureKind } from '../../errors/kinds/failure-kind.js'
import { errorLine, exitMessage } from '../../logs/log-lines.js'

/** Returns the advice with the explanation of the decisive error in the lines, if the doctor knows its kind. */
export function withLoggedKind(advice: Advice, pod: Pod, container: Container | undefined, lines: readonly string[]): Advice {
  // The add-ons have their own checks and messages.
  if (!container || (pod.metadata.namespace === 'kube-system' && componentNamed(container.name))) return advice
  const circumstances: Circumstances = { ...circumstancesOf(pod, container), writer: 'application', live: { pod, container } }
  // The message is the one in the headline. Its whole line can have the operation that the headline omits.
  const kind = failureKindOf(errorLine(lines) ?? '', circumstances) ?? failureKindOf(exitMessage(lines) ?? '', circumstances)
  return withKind(advice, kind, 'The error shows that the container')
}

/** Returns the advice with the explanation of a Warning event. `pod` is the object of the event, if that is a pod. */
export function withEventKind(advice: Advice, message: string | undefined, pod: Pod | undefined): Advice {
  const kind = failureKindOf(message ?? '', { ...(pod && circumstancesOf(pod)), writer: 'event' })
  return withKind(advice, kind, `The event shows that ${pod ? 'the pod' : (kind?.subject ?? 'its controller')}`)
}

/** Returns the step that fixes the error in the message of an event or a status, if the doctor knows its kind. */
export function remedyFor(message: string | undefined, pod?: Pod): string | undefined {
  return failureKindOf(message ?? '', { ...(pod && circumstancesOf(pod)), writer: 'event' })?.remedy
}

function circumstancesOf({ metadata, spec }: Pod, container?: Container): Omit<Circumstances, 'writer'> {
  const { namespace = '', name = '', annotations = {} } = metadata
  return {
    pod: { namespace, name, container: container?.name },
    distribution: distributionIn([spec?.nodeName ?? '', ...Object.keys(annotations)]),
  }
}

function withKind(advice: Advice, kind: FailureKind | undefined, opening: string): Advice {
  if (!kind) return advice
  // A finding's commands must run as pasted, on the user's own machine.
  const runnable = kind.commands.filter(
    (command) => command.startsWith('kubectl ') && !command.includes(' exec ') && !hasPlaceholder(command),
  )
  return {
    remedy: advice.remedy,
    explanation: `${opening} ${kind.cause}. ${kind.remedy}`,
    commands: [...new Set([...runnable, ...(advice.commands ?? [])])],
  }
}
