import { isConditionTrue } from '../conditions.js'
import type { ContainerStatus, Pod } from '../types/core-v1.js'
import { ageOf, humanDuration, type TimedCell } from './human-duration.js'

/** Name, Ready, Status, Restarts, Age, IP, Node, Nominated Node, Readiness Gates. */
export function podCells(pod: Pod): unknown[] {
  const { metadata, spec, status } = pod
  const sidecars = sidecarsOf(pod)
  const { text, ready, restarts } = progressOf(pod, sidecars)
  const total = (spec?.containers?.length ?? 0) + sidecars.size
  const gates = spec?.readinessGates ?? []
  const passed = gates.filter((gate) => isConditionTrue(pod, gate.conditionType))
  return [
    metadata.name ?? '',
    `${ready}/${total}`,
    endOf(pod) ?? text,
    restartsText(restarts),
    ageOf(metadata.creationTimestamp),
    status?.podIPs?.[0]?.ip || '<none>',
    spec?.nodeName || '<none>',
    status?.nominatedNodeName || '<none>',
    gates.length ? `${passed.length}/${gates.length}` : '<none>',
  ]
}

const sidecarsOf = ({ spec }: Pod) =>
  new Set((spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always').map(({ name }) => name))

/** Returns the status of a pod that is being deleted, which overrides its containers' states. */
function endOf({ metadata, status }: Pod): string | undefined {
  if (!metadata.deletionTimestamp) return undefined
  if (status?.reason === 'NodeLost') return 'Unknown'
  return status?.phase === 'Succeeded' || status?.phase === 'Failed' ? undefined : 'Terminating'
}

interface Progress {
  /** The Status cell, which is the most significant container state or else the phase. */
  readonly text: string
  readonly ready: number
  /** The containers whose restarts count. */
  readonly restarts: readonly ContainerStatus[]
}

function progressOf(pod: Pod, sidecars: ReadonlySet<string>): Progress {
  const { status } = pod
  const isGated = status?.conditions?.some(({ type, reason }) => type === 'PodScheduled' && reason === 'SchedulingGated')
  const start = isGated ? 'SchedulingGated' : status?.reason || status?.phase || ''
  const { text, seen, ready } = initProgress(pod, sidecars)
  if (text !== undefined && !isConditionTrue(pod, 'Initialized')) return { text, ready, restarts: seen }
  const containers = status?.containerStatuses ?? []
  return {
    text: runningText(pod, text ?? start),
    ready: ready + containers.filter(isRunning).length,
    restarts: [...seen.filter(({ name }) => sidecars.has(name)), ...containers],
  }
}

/** Scans the init containers up to the first unfinished one. `text` is that container's status, if there is one. */
function initProgress({ spec, status }: Pod, sidecars: ReadonlySet<string>): { text?: string; seen: ContainerStatus[]; ready: number } {
  const seen: ContainerStatus[] = []
  let ready = 0
  for (const [index, each] of (status?.initContainerStatuses ?? []).entries()) {
    seen.push(each)
    const { terminated, waiting } = each.state ?? {}
    if (terminated?.exitCode === 0) continue
    if (sidecars.has(each.name) && each.started) {
      if (each.ready) ready++
      continue
    }
    const isWaiting = waiting?.reason && waiting.reason !== 'PodInitializing'
    const word = terminated ? terminatedText(terminated) : isWaiting ? waiting.reason : `${index}/${spec?.initContainers?.length ?? 0}`
    return { text: `Init:${word}`, seen, ready }
  }
  return { seen, ready }
}

/** A waiting or terminated state takes precedence over running. */
const isRunning = ({ state, ready }: ContainerStatus) => Boolean(ready && state?.running && !state.waiting?.reason && !state.terminated)

function runningText(pod: Pod, start: string): string {
  const containers = pod.status?.containerStatuses ?? []
  let text = start
  let failure = ''
  for (const { state } of [...containers].reverse()) {
    if (state?.waiting?.reason) text = state.waiting.reason
    else if (state?.terminated) {
      text = terminatedText(state.terminated)
      if (state.terminated.exitCode !== 0) failure = text
    }
  }
  if (text !== 'Completed') return text
  const isUp = containers.some(isRunning)
  if (isUp && pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')) return 'Running'
  return failure || (isUp ? 'NotReady' : text)
}

function terminatedText({ reason, signal, exitCode }: { reason?: string; signal?: number; exitCode: number }): string {
  if (reason) return reason
  return signal ? `Signal:${signal}` : `ExitCode:${exitCode}`
}

function restartsText(containers: readonly ContainerStatus[]): TimedCell | string {
  const restarts = containers.reduce((sum, each) => sum + each.restartCount, 0)
  const last = Math.max(0, ...containers.map(({ lastState }) => Date.parse(lastState?.terminated?.finishedAt ?? '') || 0))
  return restarts !== 0 && last > 0 ? (nowMs) => `${restarts} (${humanDuration(nowMs - last)} ago)` : String(restarts)
}
