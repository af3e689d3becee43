import { initAndRegularContainers } from '../../api/pods/containers.js'
import { quantityValue } from '../../api/quantity.js'
import { podUsage } from '../../api/resource-usage/pod.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { unitsOf } from '../pods/node-usage.js'
import type { Signal } from './signals.js'
import { resourceOf } from './signals.js'

/** Ranks pods for eviction like pkg/kubelet/eviction: by whether usage exceeds requests, then by priority, then by usage above requests. */
export interface PodUse {
  readonly memoryBytes: number
  /** The size of the pod's writable layers, logs and local volumes. */
  readonly diskBytes: number
  readonly inodes: number
  /** The writable layers' share of that usage, which is on the image file system. */
  readonly written: { readonly bytes: number; readonly inodes: number }
  readonly processes: number
  readonly containers: readonly ContainerUse[]
  /** emptyDir volumes on disk. */
  readonly volumes: readonly { readonly name: string; readonly bytes: number }[]
}

export interface ContainerUse {
  readonly name: string
  readonly memoryBytes: number
  /** The size of the container's writable layer and logs. */
  readonly diskBytes: number
}

export interface Candidate {
  readonly pod: Pod
  /** Undefined if the pod has no statistics, which ranks it first. */
  readonly use: PodUse | undefined
}

/** Sorts pods in eviction order. With a dedicated image file system, each signal counts only usage on its own file system. */
export function ranked(candidates: readonly Candidate[], signal: Signal, imagesApart = false): Candidate[] {
  const resource = resourceOf(signal)
  const of = ({ pod, use }: Candidate) => {
    const asked = resource === 'memory' || resource === 'ephemeral-storage' ? requested(pod, resource) : 0
    const used = use ? usedOf(use, signal, imagesApart) : 0
    return { known: use !== undefined, exceeds: used > asked, over: used - asked }
  }
  // PIDs and inodes have no requests, so only priority and usage count.
  const compareExceeds = resource === 'memory' || resource === 'ephemeral-storage'
  return candidates
    .map((candidate) => ({ candidate, ...of(candidate) }))
    .sort((a, b) => {
      if (a.known !== b.known) return a.known ? 1 : -1
      if (compareExceeds && a.exceeds !== b.exceeds) return a.exceeds ? -1 : 1
      const priority = (a.candidate.pod.spec?.priority ?? 0) - (b.candidate.pod.spec?.priority ?? 0)
      return priority !== 0 ? priority : b.over - a.over
    })
    .map(({ candidate }) => candidate)
}

function usedOf({ memoryBytes, processes, diskBytes, inodes, written }: PodUse, signal: Signal, imagesApart: boolean): number {
  const resource = resourceOf(signal)
  if (resource === 'memory') return memoryBytes
  if (resource === 'pids') return processes
  const [all, root] = resource === 'inodes' ? [inodes, written.inodes] : [diskBytes, written.bytes]
  if (!imagesApart) return all
  return signal.startsWith('nodefs') ? all - root : root
}

function requested(pod: Pod, resource: string): number {
  const amount = podUsage(pod, 'requests').get(resource)
  return amount ? unitsOf(resource, amount) : 0
}

/** Returns the containers whose usage exceeds their requests, for the eviction message. */
export function offenders({ spec }: Pod, use: PodUse, signal: Signal): { container: Container; used: number; request: string }[] {
  const resource = resourceOf(signal)
  if (resource !== 'memory' && resource !== 'ephemeral-storage') return []
  const all = initAndRegularContainers(spec)
  return all.flatMap((container) => {
    const found = use.containers.find(({ name }) => name === container.name)
    const request = container.resources?.requests?.[resource] ?? '0'
    const used = resource === 'memory' ? (found?.memoryBytes ?? 0) : (found?.diskBytes ?? 0)
    return found && used > quantityValue(request) ? [{ container, used, request }] : []
  })
}
