/**
 * Explains why a container terminated, from the kubelet's report of its last run. The reason for a kill takes precedence over the exit
 * code.
 */
import { amountOf, compareAmounts } from '../../../api/resource-usage/amount.js'
import type { ContainerStateTerminated, Event } from '../../../api/types/core-v1.js'
import { seenAt } from '../../cluster-view.js'
import type { PodContainer } from '../../workloads.js'
import { isInit, portHint, probeError, probeText } from './containers.js'
import type { CrashCause } from './crash-cause.js'
import { exitCodeMeaning } from './exit-codes.js'
import { hookFailure, startFailure } from './start-failure.js'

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
const stopCodes: ReadonlySet<number> = new Set([0, 137, 143])

export function crashCause(seen: PodContainer, lastRun: ContainerStateTerminated | undefined, events: readonly Event[]): CrashCause {
  const { reason = '', message = '' } = seen.status?.state?.waiting ?? {}
  if (reason === 'PostStartHookError') return hookFailure(seen.container, message)
  if (reason !== 'CrashLoopBackOff' && blockedReasons.has(reason)) return startFailure(seen.container, message)
  if (lastRun?.reason === 'OOMKilled') return outOfMemory(seen)
  if (lastRun && notStarted.has(lastRun.reason ?? '')) return startFailure(seen.container, lastRun.message ?? '')
  const killing = lastRun && killedBy(seen, lastRun, events)
  if (killing) return killing
  if (!lastRun) return { says: 'keeps exiting' }
  const { exitCode } = lastRun
  if (exitCode === 0 && !isInit(seen))
    return {
      says: 'keeps exiting successfully (exit code 0) and being restarted',
      why: seen.container.command
        ? `its command ends${seen.container.args ? '' : ', and it has no args'}`
        : `it runs the default command of image ${seen.container.image}`,
      remedy: 'Use a command that keeps running. For a task that runs to completion, use a Job.',
    }
  const meaning = exitCodeMeaning(exitCode)
  return { says: `fails with exit code ${exitCode}${meaning ? ` (${meaning})` : ''}` }
}

function outOfMemory({ pod, container, status }: PodContainer): CrashCause {
  const limit = status?.resources?.limits?.memory ?? container.resources?.limits?.memory ?? pod.spec?.resources?.limits?.memory
  const node = pod.spec?.nodeName ?? ''
  if (!limit)
    return {
      says: 'is OOMKilled because its node is out of memory (the container has no memory limit)',
      remedy: 'Set memory requests and limits on the containers. Find the pods that use the most memory.',
      commands: ['kubectl top pods -A --sort-by=memory'],
      because: [{ kind: 'Node', namespace: '', name: node }],
    }
  const [heap, size, unit = ''] = /-Xmx(\d+)([mg])/i.exec(JSON.stringify([container.env, container.command, container.args])) ?? []
  if (heap && compareAmounts(amountOf(`${size}${unit.toUpperCase()}i`), amountOf(limit)) >= 0)
    return {
      says: `is OOMKilled because its Java heap (${heap}) does not fit in its memory limit of ${limit}`,
      because: [],
      remedy: "Lower -Xmx to about three quarters of the limit, or raise the container's resources.limits.memory.",
    }
  return {
    says: `is OOMKilled because it exceeds its memory limit of ${limit}`,
    because: [],
    remedy: "Raise the container's resources.limits.memory, or reduce the application's memory use (heap size, caches, leaks).",
  }
}

/** The kubelet kills a container that fails its liveness or startup probe; the exit code then says only how it ended. */
function killedBy(seen: PodContainer, { exitCode, startedAt }: ContainerStateTerminated, events: readonly Event[]) {
  const { container } = seen
  // Events are rate limited, so the latest kill may have no event.
  const isOfLastRun = (event: Event) => stopCodes.has(exitCode) || Date.parse(seenAt(event)) >= Date.parse(startedAt ?? '')
  const hook = events.find((event) => event.reason === 'FailedPostStartHook' && isOfLastRun(event))
  if (hook) return hookFailure(container, hook.message ?? '')
  const kill = events.find((event) => event.reason === 'Killing' && /failed (?:liveness|startup) probe/.test(event.message ?? ''))
  if (!kill || !isOfLastRun(kill)) return undefined
  const kind = kill.message?.includes('startup probe') ? 'Startup' : 'Liveness'
  const probe = kind === 'Startup' ? container.startupProbe : container.livenessProbe
  const answer = probeError(events, kind)
  const hint = probe && portHint(seen, probe)
  return {
    says: `is killed because its ${kind.toLowerCase()} probe${probe ? ` (${probeText(probe)})` : ''} fails`,
    why: answer,
    remedy: hint
      ? `Correct the port of the ${kind.toLowerCase()}Probe: ${hint}.`
      : kind === 'Startup'
        ? 'If the application starts slowly, raise failureThreshold in the startupProbe. Otherwise, check its log for errors.'
        : 'Check the path, port and timeoutSeconds of the livenessProbe. If the application starts slowly, add a startupProbe.',
  }
}
