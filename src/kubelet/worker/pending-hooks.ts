/** Keeps a container from being reported as running or ready while its postStart hook can still fail. */
import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'
import type { PodRecord } from './pod-record.js'

/** Returns the runtime's pod as the status shows it. The start of a container is busy until its hook has finished. */
export function withPendingHooks({ pod, busy }: PodRecord, runtime: RuntimePod | undefined): RuntimePod | undefined {
  if (!runtime || !busy) return runtime
  const waiting = initAndRegularContainers(pod.spec).filter(({ name, lifecycle }) => lifecycle?.postStart && busy.has(name))
  if (waiting.length === 0) return runtime
  const shown = (container: RuntimeContainer): RuntimeContainer =>
    container.state === 'running' && waiting.some(({ name }) => name === container.name) ? { ...container, state: 'created' } : container
  return { ...runtime, containers: runtime.containers.map(shown) }
}
