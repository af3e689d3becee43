/** A running container's swap limit follows its memory request, and Kubernetes does not change that limit in place (KEP-2400). */
import type { Container, Pod } from '../../api/types/core-v1.js'
import { quantityValue } from '../../api/quantity.js'
import { resizableContainers } from './allocation.js'
import type { PendingResize } from './resize.js'

/** Returns why the resize from `allocated` to `wanted` is infeasible because of swap, or undefined if it is not. */
export function checkResizeSwap(
  wanted: Pod,
  allocated: Pod,
  usesSwap: (pod: Pod, container: Container) => boolean,
): Omit<PendingResize, 'generation'> | undefined {
  const isInfeasible = resizableContainers(wanted).some((next) => {
    const current = resizableContainers(allocated).find(({ name }) => name === next.name)
    if (!current || memoryRequestOf(current) === memoryRequestOf(next) || restartsForMemory(current)) return false
    return usesSwap(allocated, current) || usesSwap(wanted, next)
  })
  return isInfeasible ? { reason: 'Infeasible', message: 'In-place resize of containers with swap is not supported.' } : undefined
}

function memoryRequestOf({ resources }: Container): number {
  return quantityValue(resources?.requests?.memory)
}

function restartsForMemory({ resizePolicy = [] }: Container): boolean {
  return resizePolicy.some(({ resourceName, restartPolicy }) => resourceName === 'memory' && restartPolicy === 'RestartContainer')
}
