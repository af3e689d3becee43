import { aggregateText } from '../../../base/errors.js'
import { sameJson } from '../../../api/same-json.js'
import type { Pod, ResourceRequirements } from '../../../api/types/core-v1.js'
import { podMemoryLimit } from '../../cgroups/limits.js'
import { resizableContainers, withAllocation } from '../../resize/allocation.js'
import { RuntimeError } from '../../runtime.js'
import type { CriClient } from './api/client.js'
import { type NodeResources, resourcesOf } from './resources.js'

/**
 * Resizes running containers in place (KEP-1287). The pod's cgroup covers both the old and the new limits until the containers are updated.
 */
export interface ResizeOptions {
  readonly client: Pick<CriClient, 'updateContainerResources'>
  readonly node: NodeResources
  /** Returns the container's ID if it is running. */
  running(name: string): string | undefined
  /** Returns the container's memory usage, if it is known. */
  memoryOf(id: string): number | undefined
  /** Raises the limits of the pod's cgroup to cover both specs. */
  widen?(before: Pod, after: Pod): Promise<void>
  /** Sets the pod's cgroup to its final limits. */
  settle?(pod: Pod): Promise<void>
}

export async function resizeContainers(pod: Pod, had: ReadonlyMap<string, ResourceRequirements>, options: ResizeOptions): Promise<void> {
  const { client, node, running, memoryOf, widen, settle } = options
  const podBefore = withAllocation(pod, had, new Map())
  const before = new Map(resizableContainers(podBefore).map((container) => [container.name, resourcesOf(podBefore, container, node)]))
  // Compare the effective limits, because pod-level limits apply to containers without their own.
  const changed = resizableContainers(pod).flatMap((container) => {
    const linux = resourcesOf(pod, container, node)
    const id = sameJson(linux, before.get(container.name)) ? undefined : running(container.name)
    return id === undefined ? [] : [{ id, container, linux }]
  })
  const errors = [
    ...podMemoryErrors(pod, podBefore, options),
    ...changed.flatMap(({ id, container, linux }) => memoryErrors(`container "${container.name}"`, linux.memoryLimitInBytes, memoryOf(id))),
  ]
  if (errors.length > 0) throw new RuntimeError('ResizeError', `cannot decrease memory limits: ${aggregateText(errors)}`)
  await widen?.(podBefore, pod)
  for (const { id, linux } of changed) await client.updateContainerResources(id, linux)
  await settle?.(pod)
}

/** Containers that each fit their own limit can together exceed a lower limit of the pod. */
function podMemoryErrors(pod: Pod, before: Pod, { running, memoryOf }: ResizeOptions): string[] {
  const limit = podMemoryLimit(pod)
  if (limit === undefined || limit >= (podMemoryLimit(before) ?? Number.POSITIVE_INFINITY)) return []
  const ids = resizableContainers(pod).flatMap(({ name }) => running(name) ?? [])
  const used = ids.reduce((sum, id) => sum + (memoryOf(id) ?? 0), 0)
  return memoryErrors('pod', limit, used)
}

/** A limit below the usage would cause an OOM kill or a partly applied resize. */
function memoryErrors(owner: string, limit: number | undefined, used: number | undefined): string[] {
  if (limit === undefined || used === undefined || used < limit) return []
  return [`attempting to set ${owner} memory limit (${limit}) below current usage (${used})`]
}
