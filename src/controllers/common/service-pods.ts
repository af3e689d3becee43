/** Maps pods to Services and endpoints for the controllers that publish endpoints. An index finds a pod's Services without a scan. */
import { isReady } from '../../api/conditions.js'
import type { KubeObject } from '../../api/object.js'
import { keyOf } from '../../api/object.js'
import type { Pod, Service, ServicePort } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { View } from '../controller.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { sameJson } from '../../api/same-json.js'

/** Marks the Endpoints and EndpointSlices of a headless Service, so that proxies can skip them. */
export const headlessLabel = 'service.kubernetes.io/headless'

const selectorIndex = 'selectorPair'

/**
 * Indexes a Service by its longest selector pair, which tends to be the most selective. Every pod that the Service selects has that label.
 */
function selectorPair(service: Service): readonly string[] {
  let longest = ''
  for (const [key, value] of Object.entries(service.spec?.selector ?? {})) {
    const pair = `${key}=${value}`
    if (pair.length > longest.length) longest = pair
  }
  return longest === '' ? [] : [`${service.metadata.namespace}/${longest}`]
}

export function selects(service: Service, pod: Pod): boolean {
  const selector = service.spec?.selector
  if (!selector) return false
  const labels = pod.metadata.labels ?? {}
  for (const key in selector) if (!Object.hasOwn(labels, key) || labels[key] !== selector[key]) return false
  return true
}

/** Keys of the Services that select the pod. */
export function servicesOfPod(pod: Pod, view: View): readonly string[] {
  const services = view.lister<Service>(resources.services)
  const keys: string[] = []
  for (const [key, value] of Object.entries(pod.metadata.labels ?? {})) {
    for (const service of services.by(selectorIndex, `${pod.metadata.namespace}/${key}=${value}`)) {
      if (selects(service, pod)) keys.push(keyOf(service))
    }
  }
  return keys
}

/** Call it in `start`, before the first pod is looked up. */
export function indexServices(view: View): void {
  view.informer<Service>(resources.services).addIndex(selectorIndex, selectorPair)
}

/** Returns whether a pod update affects endpoints. */
export function changesEndpoints(object: KubeObject, previous: KubeObject): boolean {
  const [pod, old] = [object as Pod, previous as Pod]
  return (
    isReady(pod) !== isReady(old) ||
    Boolean(pod.metadata.deletionTimestamp) !== Boolean(old.metadata.deletionTimestamp) ||
    isPodFinished(pod) !== isPodFinished(old) ||
    pod.spec?.nodeName !== old.spec?.nodeName ||
    pod.status?.podIP !== old.status?.podIP ||
    !sameJson(pod.status?.podIPs, old.status?.podIPs) ||
    !sameJson(pod.metadata.labels, old.metadata.labels)
  )
}

/** Returns whether the pod belongs in endpoints. It must have an IP address and must not have finished. */
export function isEndpoint(pod: Pod, includeTerminating: boolean): boolean {
  if (isPodFinished(pod)) return false
  if (!pod.status?.podIP && !pod.status?.podIPs?.length) return false
  return includeTerminating || !pod.metadata.deletionTimestamp
}

export const isHeadless = (service: Service): boolean => service.spec?.clusterIP === 'None'
export const hasClusterIp = (service: Service): boolean => Boolean(service.spec?.clusterIP) && !isHeadless(service)

/** Returns the container port that a Service port targets, or undefined if no container or sidecar has the named port. */
export function targetPort(pod: Pod, port: ServicePort): number | undefined {
  const wanted = port.targetPort ?? port.port
  if (typeof wanted === 'number') return wanted === 0 ? port.port : wanted
  const sidecars = (pod.spec?.initContainers ?? []).filter((container) => container.restartPolicy === 'Always')
  for (const container of [...(pod.spec?.containers ?? []), ...sidecars]) {
    for (const { name, containerPort, protocol } of container.ports ?? []) {
      if (name === wanted && (protocol ?? 'TCP') === (port.protocol ?? 'TCP')) return containerPort
    }
  }
  return undefined
}

/** Returns the pod's hostname if its subdomain is this Service. Cluster DNS gives such a pod its own record. */
export function hostnameIn(service: Service, pod: Pod): string | undefined {
  return pod.spec?.hostname && pod.spec.subdomain === service.metadata.name ? pod.spec.hostname : undefined
}

export function podIps(pod: Pod): readonly string[] {
  const ips = pod.status?.podIPs
  return ips?.length ? ips.map(({ ip }) => ip) : pod.status?.podIP ? [pod.status.podIP] : []
}

/**
 * Returns the keys if batching (--*-updates-batch-period) is off. Otherwise, enqueues them after the period. A key that is already waiting
 * is not postponed.
 */
export function batched(keys: readonly string[], periodMs: number, view: View): readonly string[] {
  if (periodMs <= 0) return keys
  for (const key of keys) view.enqueue(key, periodMs)
  return []
}
