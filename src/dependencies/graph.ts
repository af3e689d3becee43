/** Joins the callers, Services and backends of a cluster. Every lookup uses an index, because a cluster can have thousands of each. */
import { groupBy } from '../api/lists.js'
import { keyOf } from '../api/object.js'
import { isPodActive } from '../api/pods/pod-state.js'
import { selectorOfLabels } from '../api/selectors/label.js'
import type { Namespace, Pod, Service } from '../api/types/core-v1.js'
import type { NetworkPolicy } from '../api/types/networking-v1.js'
import { hasClusterIp, hostnameIn, isHeadless, podIps, selects } from '../controllers/common/service-pods.js'
import { PodIndex } from './pod-index.js'
import { Policies } from './policies.js'

/** The objects of a graph. An undefined list is unknown, and breaks no edge. */
export interface GraphObjects {
  readonly pods: readonly Pod[]
  readonly services: readonly Service[]
  readonly namespaces?: readonly Namespace[] | undefined
  readonly networkPolicies?: readonly NetworkPolicy[] | undefined
}

export interface ServiceWithPods {
  readonly service: Service
  readonly pods: readonly [Pod, ...Pod[]]
}

export class DependencyGraph {
  /** The Services that have at least one backend. */
  readonly served: readonly ServiceWithPods[]
  readonly policies: Policies
  /** Returns the active pods that a Service selects, whether or not they are ready. */
  readonly backendsOf: (service: Service) => readonly Pod[]
  readonly #byKeyOrIp = new Map<string | undefined, Service>()
  readonly #byBackend: ReadonlyMap<string, readonly { readonly service: Service }[]>
  readonly #podsByIp: ReadonlyMap<string, Pod>

  constructor({ pods, services, namespaces, networkPolicies }: GraphObjects) {
    const active = pods.filter(isPodActive)
    this.policies = new Policies(networkPolicies, namespaces)
    this.backendsOf = podsByService(active)
    this.served = services.flatMap((service) => {
      const [first, ...others] = this.backendsOf(service)
      return first ? [{ service, pods: [first, ...others] as const }] : []
    })
    for (const service of services) {
      const ips = hasClusterIp(service) ? [service.spec?.clusterIP, ...(service.spec?.clusterIPs ?? [])] : []
      for (const key of [keyOf(service), ...ips]) this.#byKeyOrIp.set(key, service)
    }
    const pairs = this.served.flatMap(({ service, pods }) => pods.map((pod) => ({ service, pod })))
    this.#byBackend = groupBy(pairs, ({ pod }) => keyOf(pod))
    this.#podsByIp = new Map(active.flatMap((pod) => (pod.spec?.hostNetwork ? [] : podIps(pod).map((ip) => [ip, pod] as const))))
  }

  service(namespace: string | undefined, name: string): Service | undefined {
    return this.#byKeyOrIp.get(`${namespace}/${name}`)
  }

  /** Returns the Service that the caller reaches at a cluster IP, at a DNS name, or at a pod's DNS name such as "db-0.db". */
  serviceAt(caller: Pod, host: string): Service | undefined {
    const named = this.#byKeyOrIp.get(serviceKeyOf(caller, host) ?? host)
    if (named) return named
    const [hostname = '', ...domain] = host.split('.')
    const parent = this.#byKeyOrIp.get(serviceKeyOf(caller, domain.join('.')))
    if (!parent || !isHeadless(parent)) return undefined
    // Accept any ordinal, because the pod of a StatefulSet may be missing.
    return /-\d+$/.test(hostname) || this.backendsOf(parent).some((pod) => hostnameIn(parent, pod) === hostname) ? parent : undefined
  }

  /** Returns the active pod that has this IP address to itself, which excludes pods on their node's network. */
  podAt(ip: string): Pod | undefined {
    return this.#podsByIp.get(ip)
  }

  /** Returns the Services that have this pod as a backend. */
  servicesOf(pod: Pod): readonly Service[] {
    return (this.#byBackend.get(keyOf(pod)) ?? []).map(({ service }) => service)
  }
}

/** Matches "db", "db.shop", "db.shop.svc" and "db.shop.svc.cluster.local". */
const serviceHost = /^([a-z][a-z0-9-]*)(?:\.([a-z0-9-]+)(?:\.svc(?:\..+)?)?)?\.?$/

/** Returns "namespace/name" of the Service that a host name in this pod would refer to. */
export function serviceKeyOf({ metadata }: Pod, host: string): string | undefined {
  const [, name, namespace = metadata.namespace] = serviceHost.exec(host) ?? []
  return name && name !== 'localhost' ? `${namespace}/${name}` : undefined
}

/** Returns false for an ExternalName Service, and for one whose endpoints are managed externally. */
export function selectsPods({ spec }: Service): boolean {
  return spec?.type !== 'ExternalName' && Object.keys(spec?.selector ?? {}).length > 0
}

/** Returns whether the Service selects the pod, or the pods of a template. */
export function selectsPod(service: Service, pod: Pod): boolean {
  return service.metadata.namespace === pod.metadata.namespace && selectsPods(service) && selects(service, pod)
}

/** Returns a function that finds a Service's pods among these. */
export function podsByService(pods: readonly Pod[]): (service: Service) => readonly Pod[] {
  const index = new PodIndex(pods)
  return (service) => {
    if (!selectsPods(service)) return []
    return index.matching(service.metadata.namespace, selectorOfLabels(service.spec?.selector ?? {}))
  }
}
