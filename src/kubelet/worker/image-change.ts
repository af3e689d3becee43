import { allContainers } from '../../api/pods/containers.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { currentAttempt } from '../pods/containers.js'
import type { Waiting } from '../pods/status.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'
import type { PodRecord } from './pod-record.js'

/** Ends the backoffs of the containers that have a new image in `next`, because it was the old image that failed. */
export function resetBackoffs({ pod, isStatic, backoff, startFailures }: PodRecord, next: Pod): void {
  if (isStatic || pod.metadata.generation === next.metadata.generation) return
  const images = new Map(allContainers(pod.spec).map(({ name, image }) => [name, image]))
  for (const { name, image } of allContainers(next.spec)) {
    if (images.get(name) === image) continue
    backoff?.reset(name)
    startFailures?.delete(name)
  }
}

/** Returns the pod with an unconditional restart for each container that was stopped for a new image, until its next attempt exists. */
export function withImageRestarts(pod: Pod, replaced: PodRecord['replaced'], runtime: RuntimePod | undefined): Pod {
  const { spec } = pod
  if (!replaced || !spec) return pod
  const restarting = (container: Container): Container => {
    const current = currentAttempt(runtime, container.name)
    const isReplaced = current?.state === 'exited' && current.id === replaced.get(container.name)
    return isReplaced ? { ...container, restartPolicy: 'Always', restartPolicyRules: [] } : container
  }
  return {
    ...pod,
    spec: { ...spec, containers: spec.containers.map(restarting), initContainers: (spec.initContainers ?? []).map(restarting) },
  }
}

/** Reports a container between two images as waiting. The API server lets it leave the terminated state only if its policy restarts it. */
export function showReplacedAsWaiting({ replaced }: PodRecord, runtime: RuntimePod | undefined, waiting: Map<string, Waiting>): void {
  if (!replaced) return
  for (const [name, id] of replaced)
    if (!waiting.has(name) && currentAttempt(runtime, name)?.id === id) waiting.set(name, { reason: 'ContainerCreating' })
}

/** Kubernetes' kubelet reports no status between two images. This limit takes a pod out of its Services during a slow pull. */
const replacementMsMax = 5000

/** Returns the time until which the pod keeps its status, because a container is starting with a new image. It can be in the past. */
export function replacingUntilMs({ replaced, startFailures }: PodRecord, runtime: RuntimePod | undefined): number {
  if (!replaced || !runtime) return 0
  const isStarting = ({ name, id }: RuntimeContainer): boolean => {
    const current = currentAttempt(runtime, name)
    return !startFailures?.has(name) && (current?.id === id || current?.state === 'created')
  }
  const stopped = runtime.containers.filter((each) => replaced.get(each.name) === each.id && isStarting(each))
  return Math.max(0, ...stopped.map(({ finishedAtMs = 0 }) => finishedAtMs + replacementMsMax))
}
