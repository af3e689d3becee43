import type { Pod, PodCondition, ResourceRequirements } from '../../api/types/core-v1.js'
import type { passingConditions } from '../pods/conditions.js'
import { type Given, givenBy, isSame, resizableContainers, withGiven } from './given.js'

/**
 * The state of a pod's resize (KEP-1287): what the node has agreed to, and what its containers have by now. There is one from the
 * moment the spec asks for something else until the containers have it. Pure.
 */
export interface Resize {
  allocated: Given
  readonly actual: Map<string, ResourceRequirements>
  /** Why the node has not agreed yet. */
  pending: Refusal | undefined
  /** Agreed to at this generation of the pod; `error`: what went wrong when it was last tried. */
  progress: { readonly generation: number; readonly error?: string } | undefined
  retryAtMs: number
  /** Containers that start anew for it, with the attempt that has to end: whatever their restart policy says. */
  readonly restarting: Map<string, number>
  /** The pod as allocated, for as long as neither changes. */
  shown: { readonly of: Pod; readonly given: Given; readonly pod: Pod } | undefined
}

export interface Refusal {
  /** Deferred: when others make room. Infeasible: never on this node. */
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
    restarting: new Map(),
    shown: undefined,
  }
}

/** The pod with the resources that it has been allocated: what a runtime is told of. */
export function allocatedPod(pod: Pod, resize: Resize | undefined): Pod {
  if (!resize) return pod
  if (resize.shown?.of !== pod || resize.shown.given !== resize.allocated)
    resize.shown = { of: pod, given: resize.allocated, pod: withGiven(pod, resize.allocated, resize.restarting) }
  return resize.shown.pod
}

export function isOver(pod: Pod, { allocated, actual }: Resize): boolean {
  return isSame(allocated, actual) && isSame(givenBy(pod), allocated)
}

/** There while they are true, and gone after. */
export function resizeConditions({ pending, progress }: Resize, old: readonly PodCondition[], at: string): PodCondition[] {
  const condition = (type: (typeof passingConditions)[number], generation: number, reason?: string, message?: string): PodCondition => ({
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

/** What events of a resize say: the resources as JSON, which autoscalers read. */
export function resizeMessage(what: string, pod: Pod, generation: number, error?: string): string {
  const of = (containers: ReturnType<typeof resizableContainers>) =>
    containers.map(({ name, resources: { limits, requests } = {} }) => ({
      name,
      resources: { ...(limits ? { limits } : {}), ...(requests ? { requests } : {}) },
    }))
  const [inits, mains] = [pod.spec?.initContainers ?? [], pod.spec?.containers ?? []]
  const summary = {
    ...(inits.length > 0 ? { initContainers: of(inits) } : {}),
    containers: of(mains),
    generation,
    ...(error ? { error } : {}),
  }
  return `Pod resize ${what}: ${JSON.stringify(summary)}`
}
