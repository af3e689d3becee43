/**
 * Explains why a container terminated, from the kubelet's report of its last run. The reason for a kill takes precedence over the exit
 * code.
 */
import { amountOf, compareAmounts } from '../../../api/resource-usage/amount.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Container, ContainerStateTerminated, Event, LifecycleHandler, Probe } from '../../../api/types/core-v1.js'
import { msSince } from '../../objects/age.js'
import type { Advice, Finding, Mention } from '../../findings/check.js'
import { seenAt } from '../../reads/cluster-view.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { nodeSubject, type Subject, subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { hasUnknownSpec } from '../../objects/unknown-spec.js'
import type { PodContainer } from '../../objects/workloads.js'
import { handlerText, isInit, probeCorrection, probeError, probeText } from './containers.js'
import { exitCodes, exitStep } from './exit-codes.js'
import { remedyFor } from './logged-kind.js'
import { type KillingProbe, probeTiming } from './probe-timing.js'

export interface CrashCause extends Partial<Advice>, Pick<Finding, 'mentions'> {
  /** The phrase that follows the container's name, such as "fails with exit code 1". */
  readonly symptom: string
  /** The details from this pod. They can differ between pods with the same problem. */
  readonly why?: string | undefined
  /** The step that usually fixes such an exit, for a log that does not explain it. */
  readonly guess?: string | undefined
  /** Defaults to the objects that errors in the container's log refer to. */
  readonly because?: readonly Subject[]
}

/** The waiting reasons of a container that cannot start or is in back-off. */
export const blockedReasons: ReadonlySet<string> = new Set([
  'CrashLoopBackOff',
  'RunContainerError',
  'CreateContainerError',
  'CreateContainerConfigError',
  'PostStartHookError',
])
/** The reasons with which containerd, CRI-O and cri-dockerd report that the process never started. */
const notStarted: ReadonlySet<string> = new Set(['StartError', 'ContainerCannotRun'])
/** The exit codes of a container that the kubelet stops: a graceful exit, SIGKILL and SIGTERM. */
export const stopCodes: ReadonlySet<number> = new Set([0, 137, 143])
/** A pod that has had an event this often can have used up its allowance of events, which grows by one in five minutes. */
const rateLimitedCount = 3
const refillMs = 5 * 60_000
const checkCommand = "Check that the container's command and args match an executable in the image. Some images have no shell."
const probeRemedies: Readonly<Record<KillingProbe, string>> = {
  Startup: 'If the application starts slowly, raise failureThreshold in the startupProbe. Otherwise, check its log for errors.',
  Liveness: 'Check the path, port and timeoutSeconds of the livenessProbe. If the application starts slowly, add a startupProbe.',
}

export function crashCause(instance: PodContainer, lastRun: ContainerStateTerminated | undefined, events: readonly Event[]): CrashCause {
  const { reason = '', message = '' } = instance.status?.state?.waiting ?? {}
  if (reason === 'PostStartHookError') return hookFailure(instance.container, message)
  if (reason !== 'CrashLoopBackOff' && blockedReasons.has(reason)) return startFailure(instance, message)
  if (lastRun?.reason === 'OOMKilled') return outOfMemory(instance)
  if (lastRun && notStarted.has(lastRun.reason ?? '')) return startFailure(instance, lastRun.message ?? '')
  const killing = lastRun && (killedBy(instance, lastRun, events) ?? unrecordedKill(instance, lastRun, events))
  if (killing) return killing
  if (!lastRun) return killedBy(instance, undefined, events) ?? { symptom: 'keeps exiting' }
  const { exitCode } = lastRun
  if (exitCode === 0 && !isInit(instance))
    return {
      symptom: 'keeps exiting successfully (exit code 0) and being restarted',
      why:
        instance.container.command || hasUnknownSpec(instance.pod)
          ? `its command ends${instance.container.args || hasUnknownSpec(instance.pod) ? '' : ', and it has no args'}`
          : `it runs the default command of image ${instance.container.image}`,
      remedy: 'Use a command that keeps running. For a task that runs to completion, use a Job.',
    }
  const meaning = exitCodes[exitCode]
  return { symptom: `fails with exit code ${exitCode}${meaning ? ` (${meaning})` : ''}`, guess: exitStep(exitCode, events) }
}

function outOfMemory({ pod, container, status }: PodContainer): CrashCause {
  const limit = status?.resources?.limits?.memory ?? container.resources?.limits?.memory ?? pod.spec?.resources?.limits?.memory
  if (!limit && hasUnknownSpec(pod))
    return {
      symptom: 'is OOMKilled',
      remedy: "Raise the container's resources.limits.memory, or reduce its memory use. If it has no limit, its node is out of memory.",
    }
  if (!limit)
    return {
      symptom: 'is OOMKilled because its node is out of memory (the container has no memory limit)',
      remedy: 'Set memory requests and limits on the containers. Find the pods that use the most memory.',
      commands: ['kubectl top pods -A --sort-by=memory'],
      because: [nodeSubject(pod.spec?.nodeName)],
    }
  const [heap, size, unit = ''] = /-Xmx(\d+)([mg])/i.exec(JSON.stringify([container.env, container.command, container.args])) ?? []
  if (heap && compareAmounts(amountOf(`${size}${unit.toUpperCase()}i`), amountOf(limit)) >= 0)
    return {
      symptom: `is OOMKilled because its Java heap (${heap}) does not fit in its memory limit of ${limit}`,
      because: [],
      remedy: "Lower -Xmx to about three quarters of the limit, or raise the container's resources.limits.memory.",
    }
  return {
    symptom: `is OOMKilled because it exceeds its memory limit of ${limit}`,
    because: [],
    remedy: "Raise the container's resources.limits.memory, or reduce the application's memory use (heap size, caches, leaks).",
  }
}

/** Returns the failed probe or hook for which the kubelet killed the container. The exit code then shows only how it ended. */
function killedBy(instance: PodContainer, lastRun: ContainerStateTerminated | undefined, events: readonly Event[]) {
  const { exitCode, startedAt } = lastRun ?? {}
  const { container } = instance
  // Events are rate limited, so the latest kill may have no event.
  const isOfLastRun = (event: Event) =>
    exitCode === undefined ||
    stopCodes.has(exitCode) ||
    Date.parse(seenAt(event)) >= Date.parse(startedAt ?? '') ||
    ((event.count ?? 1) >= rateLimitedCount && msSince(Date.parse(startedAt ?? ''), seenAt(event)) < refillMs)
  const hook = events.find((event) => event.reason === 'FailedPostStartHook' && isOfLastRun(event))
  if (hook) return hookFailure(container, hook.message ?? '')
  const kill = events.find(isProbeKill)
  if (!kill || !isOfLastRun(kill)) return undefined
  const kind = kill.message?.includes('startup probe') ? 'Startup' : 'Liveness'
  const probe = probeOf(container, kind)
  const result = probeError(events, kind)
  return {
    symptom: `is killed because its ${probeName(container, kind)} fails`,
    why: result,
    mentions: handlerMentions(probe),
    remedy: probeCorrection(instance, kind, probe, result) ?? probeRemedies[kind],
  }
}

/** Explains a stop that a probe can have caused, although no event records it. Many servers exit with code 0 on the stop signal. */
function unrecordedKill(instance: PodContainer, lastRun: ContainerStateTerminated, events: readonly Event[]): CrashCause | undefined {
  const { pod, container } = instance
  const timing = stopCodes.has(lastRun.exitCode) ? probeTiming(instance, lastRun) : undefined
  if (!timing) return undefined
  const { kind, runSeconds, isExact } = timing
  const result = probeError(events, kind)
  // Events that have the container's start would also have the failures of its probe.
  if (result === undefined && events.some(({ reason }) => reason === 'Started')) return undefined
  const probe = probeOf(container, kind)
  const common = { mentions: handlerMentions(probe), commands: [kubectlOn('describe', subjectOf('Pod', pod))] }
  if (isExact)
    return {
      ...common,
      symptom: `is probably killed by its ${probeName(container, kind)}`,
      why: result ?? `its last run of ${humanDuration(runSeconds * 1000)} is as long as that probe takes to fail`,
      remedy: `${probeCorrection(instance, kind, probe, result) ?? probeRemedies[kind]} The pod's events show whether the probe fails.`,
    }
  if (lastRun.exitCode !== 0) return undefined
  return {
    ...common,
    symptom: 'keeps exiting with code 0 and being restarted',
    why: `either its command ends, or its ${probeName(container, kind)} stops it`,
    remedy: "Check whether the pod's events show that the probe fails. If they do not, find out from the log why the command ends.",
  }
}

const probeOf = ({ startupProbe, livenessProbe }: Container, kind: KillingProbe): Probe | undefined =>
  kind === 'Startup' ? startupProbe : livenessProbe

/** Returns a description such as "liveness probe (GET /healthz on port 8080)". */
function probeName(container: Container, kind: KillingProbe): string {
  const probe = probeOf(container, kind)
  return `${kind.toLowerCase()} probe${probe ? ` (${probeText(probe)})` : ''}`
}

export const isProbeKill = ({ reason, message = '' }: Event): boolean =>
  reason === 'Killing' && /failed (?:liveness|startup) probe/.test(message)

/** Explains why the runtime could not start a container. */
function startFailure({ pod, container: { image, command } }: PodContainer, message: string): CrashCause {
  const symptom = 'cannot start'
  // Keep only the innermost error, which has the cause.
  const why = message
    .replace(/^.*(?:unable to start container process|error during container init): /s, '')
    .replace(/: unknown$| \(pod: .*\)$/, '')
  const [, path, reason] = /^error mounting "[^"]*" to rootfs at "([^"]+)".*: (.+)$/s.exec(why) ?? []
  if (path)
    return {
      symptom,
      why: `the mount at mountPath ${path} failed: ${reason}`,
      because: [],
      remedy:
        (reason?.includes('read-only') ? remedyFor(message, pod) : undefined) ??
        'Correct mountPath and subPath. You cannot mount a file over a directory, or a directory over a file.',
    }
  const common = { symptom, why: clipped(why) || 'the container runtime reported no reason', because: [] }
  if (/non-?root/i.test(why))
    return {
      ...common,
      why: `${common.why} (its securityContext needs a runAsUser other than 0)`,
      remedy: 'Set securityContext.runAsUser to a nonzero UID that the image can run as.',
    }
  if (/chdir to cwd/.test(why)) return { ...common, symptom: `${symptom} in its workingDir`, remedy: 'Correct workingDir.' }
  const isCommand = /executable file not found|no such file or directory|permission denied|no command specified/i.test(why)
  return {
    ...common,
    ...(isCommand && !hasUnknownSpec(pod)
      ? { why: `${common.why} (${command ? 'its command' : 'the default command'} in image ${image})` }
      : {}),
    remedy:
      remedyFor(message, pod) ??
      (isCommand ? checkCommand : 'Fix the error that the container runtime reports, either in the container spec or on the node.'),
  }
}

/** `message` comes from the kubelet, which retains the hook's output only until it restarts the container. */
function hookFailure({ lifecycle }: Container, message: string): CrashCause {
  const [, error, output] = / failed - error: (.*?)(?:, message: "(.*)")?$/s.exec(message) ?? []
  const details = output?.replaceAll('\\n', ' ').trim() || error
  const hook = lifecycle?.postStart
  return {
    symptom: `is killed because its postStart hook${hook ? ` (${handlerText(hook)})` : ''} fails`,
    why: details && clipped(details),
    mentions: handlerMentions(hook),
    remedy: 'Fix the lifecycle.postStart hook or its dependencies.',
  }
}

/** Returns the path or the program of a probe or hook, which may be misspelled. */
function handlerMentions({ httpGet, exec }: LifecycleHandler = {}): readonly Mention[] {
  return [{ role: 'value', text: httpGet?.path ?? exec?.command?.[0] }]
}
