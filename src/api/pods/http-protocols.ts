/**
 * The `protocol` of an HTTP probe or hook defaults to HTTP1 in a pod. Pods that were stored before Kubernetes v1.38 have none, which means
 * the same. Treating the default as a change would reject their updates, because a pod's spec is immutable.
 */
import type { HTTPGetAction, PodSpec } from '../types/core-v1.js'
import { allContainers, type AnyContainer } from './containers.js'

export const defaultHttpProtocol = 'HTTP1'

/** Returns the HTTP action of each probe and hook of a container. Each has a fixed position, which is undefined if it has none. */
export function httpActions({ livenessProbe, readinessProbe, startupProbe, lifecycle }: AnyContainer): (HTTPGetAction | undefined)[] {
  return [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop].map((handler) => handler?.httpGet)
}

/** Removes the default protocol from `spec` wherever the stored spec `old` has none. */
export function keepAbsentHttpProtocols(spec: PodSpec, old: PodSpec | undefined): void {
  const oldContainers = allContainers(old)
  for (const [i, container] of allContainers(spec).entries()) {
    const stored = oldContainers[i] ? httpActions(oldContainers[i]) : []
    for (const [j, action] of httpActions(container).entries())
      if (action?.protocol === defaultHttpProtocol && stored[j] && stored[j].protocol === undefined) delete action.protocol
  }
}
