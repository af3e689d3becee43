/** Makes room for in-place resizes that the kubelet has deferred. The pod stays on its node, and the kubelet applies the resize. */
import type { Pod } from '../../../api/types/core-v1.js'
import { timestamp } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import { resources } from '../../../client/resources.js'
import type { PodInfo } from '../../cache/pod-info.js'
import type { Profile } from '../../framework/profile.js'
import type { SchedulerMetrics } from '../../metrics.js'
import type { SchedulingQueue } from '../../queue/queue.js'
import type { QueuedPod } from '../../queue/queued-pod.js'
import { evict, type PreemptorDeps } from '../default-preemption/preemptor.js'
import { deferredPodSchedulingName } from './deferred-pod-scheduling.js'
import { evaluateResize, type ResizeRun } from './evaluate.js'
import { evaluationCompleted } from './resize-state.js'

export interface ResizeDeps extends PreemptorDeps {
  readonly queue: SchedulingQueue
  readonly metrics: SchedulerMetrics
}

/** This plugin's queueing hints cover all of a resize's filters. */
const rejectedBy = new Set([deferredPodSchedulingName])

/** Runs one cycle for the resize of an in-flight pod. */
export function scheduleResize(queued: QueuedPod, profile: Profile, run: ResizeRun, deps: ResizeDeps): void {
  const { clock, queue, metrics } = deps
  const { pod, snapshot } = run
  const slot = snapshot.nodes.slotOf(pod.nodeName)
  if (slot === undefined || !snapshot.nodes.nodes[slot]) return queue.unschedulable(queued, rejectedBy)
  const startedMs = clock.monotonic()
  const rejection = evaluateResize(run, profile, slot)
  metrics.resizeAlgorithmSeconds.observe([], (clock.monotonic() - startedMs) / 1_000)
  if (!rejection) return void reportFit(queued, deps)
  queue.unschedulable(queued, rejectedBy)
  recordFailure(pod, rejection.message, deps)
  if (profile.options.preemption) metrics.resizePreemptionAttempts.inc()
  const staying = rejection.victims.filter(({ isTerminating }) => !isTerminating)
  if (staying.length === 0) return
  metrics.resizePreemptionVictims.observe([], rejection.victims.length)
  queue.setPreempting(pod.key, true)
  void evict(staying, pod, pod.nodeName, deps).then((done) => queue.setPreempting(pod.key, false, !done))
}

/** The condition names the generation that was evaluated, so a write that arrives after another resize does not count for that one. */
async function reportFit(queued: QueuedPod, deps: ResizeDeps): Promise<void> {
  const { client, clock, queue } = deps
  const { info } = queued
  const { namespace, name, uid, pod } = info
  const condition = { ...evaluationCompleted, observedGeneration: pod.metadata.generation, lastTransitionTime: timestamp(clock.now()) }
  const body = { metadata: { uid }, status: { conditions: [condition] } }
  try {
    await client.resource<Pod>(resources.pods).patch(namespace, name, { type: 'strategic', body }, { subresource: 'status' })
  } catch (error) {
    // The pod has left the queue if it was deleted or resized in the meantime.
    if (queued.place === 'in flight') recordFailure(info, messageOf(error), deps)
    return queue.failed(queued)
  }
  // The pod leaves the queue when the watch reports the condition.
  if (queued.info.pod.metadata.generation === pod.metadata.generation) queue.unschedulable(queued, rejectedBy)
  else queue.failed(queued)
}

function recordFailure({ pod, schedulerName }: PodInfo, message: string, { events }: ResizeDeps): void {
  events.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Warning', 'FailedScheduling', message, {
    action: 'Scheduling',
    component: schedulerName,
  })
}
