import type { Pod, PodCondition, ResourceRequirements } from '../../api/types/core-v1.js'
import type { transientConditions } from '../pods/conditions.js'
import { type Allocation, allocationInSpec, isSame, resizableContainers, withAllocation } from './allocation.js'

/** The allocated and actual resources of a pod during a resize (KEP-1287). It exists from the spec change until the resize is complete. */
export interface Resize {
  allocated: Allocation
  readonly actual: Map<string, ResourceRequirements>
  /** The reason that the resize has not been allocated. */
  pending: PendingResize | undefined
  /** The pod generation that was allocated, and the error of the last attempt to apply it. */
  progress: { readonly generation: number; readonly error?: string } | undefined
  retryAtMs: number
  /** True if the pod's cgroup still lacks a change to a container that is not running. */
  isPodOutdated: boolean
  /** True if the deferred resize was tried again after kube-scheduler evaluated it. */
  isEvaluationOutdated: boolean
  /** The containers that restart for the resize regardless of their restart policy, each with the attempt to stop. */
  readonly restarting: Map<string, number>
  /** The cached result of `allocatedPod`. */
  shown: { readonly of: Pod; readonly given: Allocation; readonly pod: Pod } | undefined
}

export interface PendingResize {
  /** A Deferred resize may fit later. An Infeasible one never fits on this node. */
  readonly reason: 'Deferred' | 'Infeasible'
  readonly message: string
  readonly generation: number
}

export function newResize(given: ReadonlyMap<string, ResourceRequirements>): Resize {
  return {
    allocated: given,
    actual: new Map(given),
    pending: undefined,
    progress: undefined,
    retryAtMs: 0,
    isPodOutdated: false,
    isEvaluationOutdated: false,
    restarting: new Map(),
    shown: undefined,
  }
}

/** Returns the pod with its allocated resources, which is the version that the runtime receives. */
export function allocatedPod(pod: Pod, resize: Resize | undefined): Pod {
  if (!resize) return pod
  if (resize.shown?.of !== pod || resize.shown.given !== resize.allocated)
    resize.shown = { of: pod, given: resize.allocated, pod: withAllocation(pod, resize.allocated, resize.restarting) }
  return resize.shown.pod
}

export function isOver(pod: Pod, { allocated, actual, isPodOutdated }: Resize): boolean {
  return !isPodOutdated && isSame(allocated, actual) && isSame(allocationInSpec(pod), allocated)
}

/** Returns PodResizePending and PodResizeInProgress, each only while it is true. */
export function resizeConditions({ pending, progress }: Resize, old: readonly PodCondition[], at: string): PodCondition[] {
  const condition = (type: (typeof transientConditions)[number], generation: number, reason?: string, message?: string): PodCondition => ({
    type,
    status: 'True',
    lastTransitionTime: old.find((before) => before.type === type)?.lastTransitionTime ?? at,
    ...(generation ? { observedGeneration: generation } : {}),
    ...(reason ? { reason } : {}),
    ...(message ? { message } : {}),
  })
  return [
    ...(pending ? [condition('PodResizePending', pending.generation, pending.reason, pending.message)] : []),
    ...(progress ? [condition('PodResizeInProgress', progress.generation, progress.error && 'Error', progress.error)] : []),
  ]
}

/** Returns the message of a resize event. It has the resources as JSON, which autoscalers read. */
export function resizeMessage(what: string, pod: Pod, generation: number, error?: string): string {
  const of = (containers: ReturnType<typeof resizableContainers>) =>
    containers.map(({ name, resources: { limits, requests } = {} }) => ({
      name,
      resources: { ...(limits ? { limits } : {}), ...(requests ? { requests } : {}) },
    }))
  const [inits, mains] = [pod.spec?.initContainers ?? [], pod.spec?.containers ?? []]
  const volumes = (pod.spec?.volumes ?? []).flatMap(({ name, emptyDir }) => (emptyDir?.medium === 'Memory' ? { name, emptyDir } : []))
  const summary = {
    ...(inits.length > 0 ? { initContainers: of(inits) } : {}),
    containers: of(mains),
    ...(volumes.length > 0 ? { volumes } : {}),
    generation,
    ...(error ? { error } : {}),
  }
  return `Pod resize ${what}: ${JSON.stringify(summary)}`
}
