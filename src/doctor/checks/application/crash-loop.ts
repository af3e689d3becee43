import { isMirrorPod } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Container, ContainerStateTerminated, ContainerStatus, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { restartsAfter } from '../../../kubelet/pods/containers.js'
import { ageMs, msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { quotedFrom } from '../../logs/evidence.js'
import { logCommand } from '../../objects/kubectl.js'
import { errorLine, exitMessage, shownLines } from '../../logs/log-lines.js'
import type { Digest } from '../../logs/digest.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { grouped, lastRunOf, type PodContainer, podsText } from '../../objects/workloads.js'
import { concluded } from '../../findings/conclusion.js'
import { rangeWithDefault } from '../../errors/rejection.js'
import { containerEvents, containerText, isInit } from './containers.js'
import { blockedReasons, crashCause, type CrashCause, isProbeKill } from './crash-analysis.js'
import { servicesBlamed, unknownService } from './failed-calls.js'
import { withLoggedKind } from './logged-kind.js'
import { ownRestarts, rebootCodes, wasStoppedWithItsNode } from './restarts.js'

/** The kubelet resets the restart back-off of a container that has run this long. */
const backOffMs = 10 * 60_000
const oomMs = 60 * 60_000
const restartsMin = 2
const recoveredMs = 60_000
/** A container that has restarted this often, at most this far apart on average, will restart again. */
const chronic = { restarts: 10, intervalMs: 6 * 60 * 60_000, rebootsMs: 60 * 60_000 }
/** After this many restarts, one long run is no sign of a recovery. */
const habitRestarts = 100

interface Crash extends PodContainer {
  readonly name: string
  readonly problem: CrashCause
  readonly lastRun: ContainerStateTerminated | undefined
}

/** Finds containers that keep restarting, and whether a probe, the memory limit or the process itself is the cause. */
export const crashLoop: Check = {
  id: 'crash-loop',
  area: 'application',
  title: 'containers that keep crashing or cannot start',
  explanation: {
    reads: 'Pods, their events, LimitRanges and the logs of crashed containers.',
    manually: 'Read the exit code and reason under Last State, then the log of the previous run.',
    commands: ['kubectl describe pod POD -n NAMESPACE', 'kubectl logs POD -n NAMESPACE --previous'],
  },
  run(cluster) {
    const crashing = cluster.containers.filter((instance) => !isMirrorPod(instance.pod) && isCrashing(cluster, instance))
    const crashes = crashing.map((instance): Crash => {
      const lastRun = lastRunOf(instance.status)
      const problem = crashCause(instance, lastRun, containerEvents(cluster, instance))
      return { ...instance, lastRun, problem, name: containerText(instance, cluster.workloadOf(instance.pod)) }
    })
    return Promise.all(grouped(crashes, ({ name, problem }) => `${name} ${problem.symptom}`).map((group) => findingOf(cluster, group)))
  },
}

/** Returns whether the container is waiting to restart, or is running but has exited repeatedly for reasons other than a node reboot. */
export function isCrashing(cluster: Snapshot, instance: PodContainer): boolean {
  const { pod, container, status } = instance
  const { waiting, terminated } = status?.state ?? {}
  // The missing-config check reports the other configuration errors.
  if (waiting?.reason === 'CreateContainerConfigError') return /non-?root|subPath/i.test(waiting.message ?? '')
  // Maintenance that is repeated within minutes causes a back-off too.
  const isMaintained = wasStoppedWithItsNode(cluster, instance) && !containerEvents(cluster, instance).some(isProbeKill)
  if (waiting?.reason === 'CrashLoopBackOff' && isMaintained) return isChronic(cluster, instance)
  if (blockedReasons.has(waiting?.reason ?? '')) return true
  if (terminated && !restartsAfter(pod, container, terminated.exitCode, isInit(instance))) return false
  const { finishedAt = '', reason } = lastRunOf(status) ?? {}
  const restarts = status?.restartCount ?? 0
  const agoMs = cluster.nowMs - Date.parse(finishedAt)
  if (reason === 'OOMKilled' && restarts > 0 && agoMs < oomMs) return true
  if (restarts < restartsMin || hasRecovered(cluster, instance) || wasLostWithItsNode(status)) return false
  const events = containerEvents(cluster, instance)
  if (events.some(isProbeKill)) return true
  const isBackedOff = events.some((event) => event.reason === 'BackOff' && event.message?.includes('restarting failed container'))
  return isChronic(cluster, instance) || (agoMs < backOffMs && isBackedOff && !wasStoppedGracefully(status) && !isMaintained)
}

/** A container that runs for more than ten minutes each time never gets a back-off, so count its restarts or the kills by its probe. */
function isChronic(cluster: Snapshot, instance: PodContainer): boolean {
  const restarts = instance.status?.restartCount ?? 0
  if (containerEvents(cluster, instance).some((event) => isProbeKill(event) && (event.count ?? 1) > restartsMin)) return true
  const { reason, exitCode = 0, startedAt, finishedAt = '' } = lastRunOf(instance.status) ?? {}
  if (reason === 'OOMKilled' && restarts > restartsMin && msSince(Date.parse(finishedAt), startedAt) < oomMs) return true
  // Restarts that could be reboots count only if they are more frequent than reboots can be.
  const intervalMaxMs = rebootCodes.has(exitCode) ? chronic.rebootsMs : chronic.intervalMs
  return restarts >= chronic.restarts && ageMs(cluster.nowMs, instance.pod) / restarts < intervalMaxMs
}

/** Returns whether the last run ended in a power cut, which containerd reports with this code and reason. */
function wasLostWithItsNode(status: ContainerStatus | undefined): boolean {
  const { exitCode, reason } = status?.lastState?.terminated ?? {}
  return status?.ready === true && exitCode === 255 && reason === 'Unknown'
}

/** Returns whether a working container exited with code 0, as it does when maintenance on its node stops it. */
function wasStoppedGracefully(status: ContainerStatus | undefined): boolean {
  const { exitCode, startedAt = '', finishedAt = '' } = status?.lastState?.terminated ?? {}
  return status?.ready === true && exitCode === 0 && Date.parse(finishedAt) - Date.parse(startedAt) > recoveredMs
}

async function findingOf(cluster: Snapshot, crashes: readonly [Crash, ...Crash[]]): Promise<Finding> {
  const [{ pod, container, status, lastRun, problem }, ...others] = crashes
  const log = await cluster.logOf(pod, container.name, { previous: !status?.state?.terminated })
  const shown = shownLines(log.lines)
  const reported = clipped(lastRun?.message ?? '')
  // Omit a termination message that repeats the cause or the log.
  const isNews = reported && !problem.why && !shown.some(({ text }) => reported.includes(clipped(text)))
  return {
    ...(await causeOf(cluster, crashes[0], log)),
    about: crashes.map((each) => subjectOf('Pod', each.pod)),
    container: container.name,
    because: problem.because ?? servicesBlamed(cluster, pod, log.parsedLines()),
    evidence: [
      `${podsText([pod, ...others.map((each) => each.pod)])}: ${endText(crashes[0], cluster.nowMs)}`,
      ...(isNews ? [reported] : []),
      ...shown,
    ],
    // Report a recovery as a risk, because a container that ran out of memory once is likely to do so again.
    ...(crashes.every((each) => hasRecovered(cluster, each)) ? { isRisk: true } : {}),
  }
}

async function causeOf(cluster: Snapshot, { name, pod, container, problem, lastRun }: Crash, log: Digest) {
  // Match the kernel's error, which all versions of runtimes and shells quote.
  if ([problem.why ?? '', ...log.lines].some((line) => line.includes('exec format error')))
    return {
      cause: `${name} cannot run: its image is built for a different CPU architecture than its node (exec format error)`,
      remedy: 'Build the image for the CPU architecture of the nodes, for example with `docker buildx build --platform`.',
    }
  const { symptom, why, remedy, guess, commands, because, mentions } = problem
  const range = lastRun?.reason === 'OOMKilled' ? await memoryLimitSource(cluster, pod, container) : undefined
  if (range)
    return {
      cause: `${name} ${symptom}, the default of LimitRange ${range}`,
      remedy: 'Set resources.limits.memory on the container, or raise the default and recreate the pod.',
      commands: [sh`kubectl edit limitrange ${range} -n ${pod.metadata.namespace}`],
    }
  const quotes = quotedFrom('log', shownLines(log.lines))
  const shown = log.parsedLines().filter(({ text }) => quotes.includes(text))
  const service = because ? undefined : await unknownService(cluster, pod, shown)
  if (service) return concluded(`${name} ${symptom}`, { ...service, why: `it tries to reach ${service.why}` })
  if (remedy) return { cause: `${name} ${symptom}`, message: why, remedy, commands, mentions }
  const reported = errorLine(lastRun?.message?.split('\n') ?? [])
  const advice = { explanation: guess, remedy: 'Read the full log.', commands: [`${logCommand(pod, container)} --previous`] }
  return {
    cause: `${name} ${symptom}`,
    message: reported ?? exitMessage(log.lines),
    isBare: true as const,
    ...withLoggedKind(advice, pod, container, reported ? [reported] : log.lines),
  }
}

/** Returns the LimitRange that supplied the container's memory limit. The admission plugin records its defaults in an annotation. */
async function memoryLimitSource(cluster: Snapshot, { metadata }: Pod, { name, resources }: Container): Promise<string | undefined> {
  const notes = metadata.annotations?.['kubernetes.io/limit-ranger']?.split('; ') ?? []
  const isDefault = notes.some((note) => /\bmemory\b.* limit for /.test(note) && note.endsWith(` container ${name}`))
  return isDefault ? rangeWithDefault(cluster, metadata.namespace ?? '', 'memory', resources?.limits?.memory ?? '') : undefined
}

/** A crashing container can be ready between crashes, so it has recovered only once it has run much longer than last time. */
function hasRecovered(cluster: Snapshot, instance: PodContainer): boolean {
  const { status } = instance
  if (!status?.ready) return false
  const { startedAt = '', finishedAt = '' } = status.lastState?.terminated ?? {}
  const lastRunMs = Date.parse(finishedAt) - Date.parse(startedAt)
  if (status.restartCount < restartsMin || !(lastRunMs < (isChronic(cluster, instance) ? chronic.intervalMs : backOffMs))) return true
  // The runs of a container that crashes after it has started vary in length, so compare with their average too.
  const isHabit = lastRunMs > recoveredMs && ownRestarts(cluster, instance) >= habitRestarts
  const usualRunMs = isHabit ? ageMs(cluster.nowMs, instance.pod) / status.restartCount : 0
  return cluster.nowMs - Date.parse(status.state?.running?.startedAt ?? '') > Math.max(recoveredMs, 2 * lastRunMs, 2 * usualRunMs)
}

function endText({ status, lastRun, problem }: Crash, nowMs: number): string {
  const { reason, message } = status?.state?.waiting ?? {}
  const state = reason ? `waiting (${reason})` : status?.state?.running ? 'running' : 'terminated'
  if (!lastRun) return `${state}${message && !problem.why ? `: ${clipped(message)}` : ''}`
  const ago = lastRun.finishedAt ? ` ${humanDuration(nowMs - Date.parse(lastRun.finishedAt))} ago` : ''
  const restarts = status?.restartCount ?? 0
  const often = restarts === 0 ? '' : `, restarted ${restarts === 1 ? 'once' : `${restarts} times`}`
  return `${state}${often}, last exited${ago} with code ${lastRun.exitCode}${lastRun.reason ? ` (${lastRun.reason})` : ''}`
}
