/** Groups pods by workload, because a mistake in a template affects all its pods and has a single fix. */
import { groupBy } from '../../api/lists.js'
import type { KubeObject } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import { initAndRegularContainers } from '../../api/pods/containers.js'
import { isMirrorPod, isPodActive } from '../../api/pods/pod-state.js'
import type { Container, ContainerStateTerminated, ContainerStatus, Pod } from '../../api/types/core-v1.js'
import { named } from './lookups.js'
import { customGroupOf, type Subject, subjectOf } from './subject.js'

export type WorkloadOf = (pod: Pod) => Subject

/** Returns a function that finds a pod's topmost known owner, such as a Deployment or CronJob, or else the pod itself. */
export function workloadFinder(replicaSets: readonly KubeObject[] | undefined, jobs: readonly KubeObject[] | undefined): WorkloadOf {
  const owners = new Map(Object.entries({ ReplicaSet: replicaSets, Job: jobs }))
  const top = (kind: string, object: KubeObject): Subject => {
    const { namespace = '', labels } = object.metadata
    const owner = controllerOf(object)
    // A mirror pod is owned by its Node, which is not a workload.
    if (!owner || owner.kind === 'Node') return subjectOf(kind, object)
    const custom = customGroupOf(owner.apiVersion)
    // Without ReplicaSets, use the name that a Deployment gives them.
    const suffix = `-${labels?.['pod-template-hash']}`
    if (!replicaSets && owner.kind === 'ReplicaSet' && owner.name.endsWith(suffix))
      return { kind: 'Deployment', namespace, name: owner.name.slice(0, -suffix.length) }
    const next = !custom.group && named(owners.get(owner.kind), owner.name, namespace)
    return next ? top(owner.kind, next) : { kind: owner.kind, namespace, name: owner.name, ...custom }
  }
  return (pod) => top('Pod', pod)
}

/** A container of an active pod, with its status. */
export interface PodContainer {
  readonly pod: Pod
  readonly container: Container
  readonly status: ContainerStatus | undefined
}

/** Returns the containers of all active pods, with each pod's init containers first. */
export function activeContainersOf(pods: readonly Pod[]): readonly PodContainer[] {
  return pods
    .filter(isPodActive)
    .flatMap((pod) => initAndRegularContainers(pod.spec).map((container) => ({ pod, container, status: statusOf(pod, container.name) })))
}

/** Returns the statuses of a pod's init containers and containers. */
export const statusesOf = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
]

export const statusOf = (pod: Pod, container: string): ContainerStatus | undefined => statusesOf(pod).find(({ name }) => name === container)

/** Returns the container's last run that has ended. */
export const lastRunOf = (status: ContainerStatus | undefined): ContainerStateTerminated | undefined =>
  status?.state?.terminated ?? status?.lastState?.terminated

/** Splits the items into non-empty groups by key, in order of first appearance. */
export function grouped<T>(items: Iterable<T>, nameOf: (item: T) => string): readonly (readonly [T, ...T[]])[] {
  return [...groupBy([...items], nameOf).values()] as [T, ...T[]][]
}

/** Returns the first item with each key. */
export const distinctBy = <T>(items: Iterable<T>, keyOf: (item: T) => string): T[] => grouped(items, keyOf).map(([first]) => first)

/** Returns a description such as "pod shop/web-1" or "3 pods (shop/web-1 ...)". */
export function podsText(pods: readonly [Pod, ...Pod[]]): string {
  const [{ metadata }] = pods
  const first = `${metadata.namespace}/${metadata.name}`
  return pods.length === 1 ? `pod ${first}` : `${pods.length} pods (${first} ...)`
}

/** Returns the pod itself if it is static, because a finding about its manifest is about that pod. */
export const manifestSubjects = (pod: Pod): readonly Subject[] => (isMirrorPod(pod) ? [subjectOf('Pod', pod)] : [])
