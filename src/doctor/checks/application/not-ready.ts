import { findCondition } from '../../../api/conditions.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Probe } from '../../../api/types/core-v1.js'
import { type Advice, type Check, type Finding, withReason } from '../../findings/check.js'
import { logCommand } from '../../objects/kubectl.js'
import { shownLines } from '../../logs/log-lines.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { hasUnknownSpec } from '../../objects/unknown-spec.js'
import { grouped, type PodContainer, podsText } from '../../objects/workloads.js'
import { containerEvents, containerText, isInit, portHint, probeCorrection, probeError, probeText } from './containers.js'
import { isCrashing } from './crash-loop.js'
import { servicesBlamed, unknownService } from './failed-calls.js'
import { withLoggedKind } from './logged-kind.js'
import { isWrongPath } from '../../errors/probe-remedy.js'

const reportAfterMs = 60_000
/** A container with a startup probe is expected to start slowly. */
const startupReportAfterMs = 5 * 60_000

interface Unready extends PodContainer {
  readonly name: string
  readonly kind: 'Readiness' | 'Startup'
  readonly probe: Probe | undefined
  /** It is 0 if the source does not have the time. */
  readonly sinceMs: number
}

/** Finds containers that run but are not ready. The crash-loop check covers those that also exit. */
export const notReady: Check = {
  id: 'not-ready',
  area: 'application',
  title: 'running containers whose readiness or startup probe keeps failing',
  explanation: {
    reads: 'Pods, their events and the logs of unready containers.',
    manually: "Compare the probe's port and path with those that the application serves. The Unhealthy event has the probe's result.",
    commands: ['kubectl describe pod POD -n NAMESPACE'],
  },
  run(cluster) {
    const unready = cluster.containers.flatMap((instance): readonly Unready[] => {
      if (isMirrorPod(instance.pod) || isCrashing(cluster, instance)) return []
      const isStarting = instance.container.startupProbe !== undefined && !instance.status?.started
      const probe = isStarting ? instance.container.startupProbe : instance.container.readinessProbe
      const sinceMs = unreadySinceMs(instance)
      const allowedMs = (isStarting ? startupReportAfterMs : reportAfterMs) + (probe?.initialDelaySeconds ?? 0) * 1000
      if (sinceMs === undefined || cluster.nowMs - sinceMs < allowedMs) return []
      const name = containerText(instance, cluster.workloadOf(instance.pod))
      return [{ ...instance, probe, sinceMs, kind: isStarting ? 'Startup' : 'Readiness', name }]
    })
    return Promise.all(grouped(unready, ({ name, kind }) => `${name} ${kind}`).map((group) => findingOf(cluster, group)))
  },
}

/** Returns undefined if the container is ready or does not need to be. */
function unreadySinceMs(instance: PodContainer): number | undefined {
  const { pod, status } = instance
  if (!status?.state?.running || status.ready || isInit(instance)) return undefined
  const { startedAt } = status.state.running
  // A young pod may only be starting, but one of unknown age may not.
  if (!startedAt) return hasUnknownSpec(pod) ? Date.parse(pod.metadata.creationTimestamp ?? '') || 0 : undefined
  const ready = findCondition(pod, 'ContainersReady')
  return Math.max(Date.parse(startedAt), ready?.status === 'False' ? Date.parse(ready.lastTransitionTime ?? startedAt) : 0)
}

async function findingOf(cluster: Snapshot, group: readonly [Unready, ...Unready[]]): Promise<Finding> {
  const [first, ...others] = group
  const { pod, container, probe, kind, name, sinceMs } = first
  const result = probeError(containerEvents(cluster, first), kind)
  const log = await cluster.logOf(pod, container.name)
  const hint = probe && portHint(first, probe, result)
  const which = kind === 'Startup' ? 'has not passed its startup probe' : 'is not ready'
  // If the probe has the wrong path or port, a missing Service is not the cause.
  const service = hint || isWrongPath(result) ? undefined : await unknownService(cluster, pod, log.parsedLines())
  const failing = probe ? probeText(probe) : result && `its ${kind.toLowerCase()} probe`
  const why = service ? `it tries to reach ${service.why}` : failing && `${failing} fails`
  const duration = hasUnknownSpec(pod) ? '' : ` for ${humanDuration(cluster.nowMs - sinceMs)}`
  const { remedy, commands } = service ?? adviceOf(first, result)
  return {
    ...withReason(`${name} ${which}`, why),
    mentions: service?.mentions,
    message: service ? undefined : result,
    about: group.map((each) => subjectOf('Pod', each.pod)),
    container: container.name,
    because: servicesBlamed(cluster, pod, log.parsedLines()),
    evidence: [
      `${podsText([pod, ...others.map((each) => each.pod)])}: running, but not ready${duration}`,
      ...(hint ? [hint] : []),
      ...shownLines(log.lines),
    ],
    remedy,
    commands,
    ...(kind === 'Startup' || !result ? { confidence: 'likely', symptom: 'status' } : {}),
  }
}

function adviceOf(unready: Unready, result = ''): Advice {
  const { pod, container, kind, probe } = unready
  const remedy = probeCorrection(unready, kind, probe, result)
  if (remedy) return { remedy }
  const advice = { remedy: 'Check the log to see why it is not ready.', commands: [logCommand(pod, container)] }
  return withLoggedKind(advice, pod, container, result.split('\n'))
}
