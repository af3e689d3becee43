import { isPodActive } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { ContainerStatus, Pod } from '../../../api/types/core-v1.js'
import { counted } from '../../../base/counted.js'
import { dayMs } from '../../../base/duration.js'
import { sh } from '../../../base/shell-word.js'
import { ageMs, msSince, startMs } from '../../objects/age.js'
import { type Check, type Finding, withReason } from '../../findings/check.js'
import { componentNamed } from '../../errors/components/component.js'
import { exitStatement } from '../../errors/components/statement.js'
import { errorLine, shownLines } from '../../logs/log-lines.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { componentSubject, etcdMemberSubject, nodeSubject, processSubject, type Subject, subjectOf } from '../../objects/subject.js'
import { lastRunOf } from '../../objects/workloads.js'
import { staticPods } from './components.js'

/** The image-pull check covers images that cannot be pulled. */
const failingReason = /^(?:CrashLoopBackOff|CreateContainer(?:Config)?Error|RunContainerError)$/
/** Reboots and repaired outages also restart a component, so only this many restarts over more than a day count as a lasting fault. */
const chronicRestarts = 50
const recentCrashMs = 60 * 60_000

/** Finds components that fail. After a mistake in a manifest, a component usually logs the invalid flag or file and exits. */
export const staticPodCrashes: Check = {
  id: 'static-pods',
  area: 'control-plane',
  title: 'control plane static pods that crash or never become ready',
  explanation: {
    reads: 'The mirror pods of the control plane and their logs.',
    manually: 'Find the pod that restarts or is not ready, and read the log of its previous run.',
    commands: ['kubectl get pods -n kube-system -l tier=control-plane', 'kubectl logs POD -n NAMESPACE --previous'],
  },
  run(cluster) {
    const pods = staticPods(cluster).filter(isPodActive)
    const findings = pods.flatMap((pod) =>
      (pod.status?.containerStatuses ?? [])
        .filter((status) => isUnhealthy(status, cluster.nowMs) || keepsCrashing(pod, status, cluster.nowMs))
        .map((status) => findingOf(cluster, pod, status)),
    )
    return Promise.all(findings)
  },
}

function isUnhealthy({ state = {}, lastState, ready }: ContainerStatus, nowMs: number): boolean {
  if (state.waiting) return failingReason.test(state.waiting.reason ?? '')
  // Ignore code 0, with which a component exits for a deliberate restart. If that repeats, it ends up in CrashLoopBackOff.
  if (state.terminated) return state.terminated.exitCode !== 0
  if (!state.running || ready) return false
  return Boolean(lastState?.terminated?.exitCode) || nowMs - Date.parse(state.running.startedAt ?? '') > startMs
}

/** Detects a component that is ready between its crashes, such as one that keeps losing its Lease. "Unknown" marks a reboot. */
function keepsCrashing(pod: Pod, { restartCount, lastState }: ContainerStatus, nowMs: number): boolean {
  const { exitCode, reason, finishedAt } = lastState?.terminated ?? {}
  const hasCrashed = exitCode !== 0 && reason !== 'Unknown' && msSince(nowMs, finishedAt) < recentCrashMs
  return hasCrashed && restartCount >= chronicRestarts && ageMs(nowMs, pod) > dayMs
}

async function findingOf(cluster: Snapshot, pod: Pod, status: ContainerStatus): Promise<Finding> {
  const { name, state = {}, restartCount } = status
  const ended = lastRunOf(status)
  // Between two runs the log that counts is the one of the container that ended last.
  const lines = (await cluster.logOf(pod, name, { previous: Boolean(state.running && ended) })).lines
  const message = errorLine(ended?.message?.split('\n') ?? []) ?? errorLine(lines) ?? (ended ? lines.at(-1) : state.waiting?.message)
  const probe = cluster.eventsOf(subjectOf('Pod', pod)).find(({ reason }) => reason === 'Unhealthy')
  const node = pod.spec?.nodeName ?? ''
  const stalled = state.running ? 'is running but not ready' : 'cannot start'
  const failure = ended && (ended.exitCode !== 0 || !state.running) ? `crashes with exit code ${ended.exitCode}` : stalled
  const known =
    ended && exitStatement([...lines, ...(ended.message?.split('\n') ?? [])], { who: 'it', component: componentNamed(name), node })
  const inManifest = `Read its log, and fix /etc/kubernetes/manifests/${name}.yaml on ${node}. The kubelet restarts the pod when the file changes.`
  return {
    ...withReason(`static pod ${pod.metadata.name} ${failure}`, known?.cause),
    message: known ? known.message : message,
    about: [subjectOf('Pod', pod)],
    because: node ? [nodeSubject(node), componentSubject(name, node), ...storeOf(name, node)] : [],
    evidence: [
      `container ${name}: ${stateText(status, cluster.nowMs)}, ${counted(restartCount, 'restart')}`,
      ...(probe?.message ? [probe.message] : []),
      ...shownLines(lines),
    ],
    remedy: known?.remedy ?? inManifest,
    commands: [sh`kubectl logs -n kube-system ${pod.metadata.name}`],
  }
}

/** Returns the store as a possible cause. Without it, etcd and the API server are not ready, and the others lose their Leases. */
export function storeOf(container: string, node: string): readonly Subject[] {
  return [processSubject('store'), ...(container === 'etcd' || container === 'kube-apiserver' ? [etcdMemberSubject(node)] : [])]
}

function stateText({ state = {}, lastState }: ContainerStatus, nowMs: number): string {
  const { reason, message } = state.waiting ?? {}
  const ended = state.terminated ?? lastState?.terminated
  const before = ended ? `exited with code ${ended.exitCode}${ended.reason ? ` (${ended.reason})` : ''}` : ''
  if (state.running)
    return `running for ${humanDuration(nowMs - Date.parse(state.running.startedAt ?? ''))}${before ? `, previously ${before}` : ''}`
  return [reason, ended ? before : message].filter(Boolean).join(', ')
}
