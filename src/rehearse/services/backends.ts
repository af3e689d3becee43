/** Finds the pods and workloads behind Services. */
import { keyOf } from '../../api/object.js'
import { selectorOfLabels } from '../../api/selectors/label.js'
import type { Pod, Service } from '../../api/types/core-v1.js'
import { targetPort } from '../../controllers/common/service-pods.js'
import { selectsPods } from '../../dependencies/graph.js'
import type { Inventory, Workload } from '../inventory.js'

export interface Backends {
  /** NAMESPACE/NAME. */
  readonly key: string
  readonly service: Service
  readonly pods: readonly Pod[]
  readonly workloads: readonly Workload[]
}

interface Cluster {
  readonly inventory: Inventory
  readonly services: readonly Service[]
}

const cache = new WeakMap<Cluster, readonly Backends[]>()

/** Returns the backends of every Service. A start never changes, so they are computed once for each. */
export function backendsOf(start: Cluster): readonly Backends[] {
  const backends = cache.get(start) ?? listBackends(start)
  cache.set(start, backends)
  return backends
}

function listBackends({ inventory, services }: Cluster): Backends[] {
  return services.map((service) => {
    const selector = selectorOfLabels(service.spec?.selector ?? {})
    const selected = selectsPods(service) ? inventory.podsMatching(service.metadata.namespace, selector) : []
    const pods = selected.filter((pod) => hasTargetPort(service, pod))
    return { key: keyOf(service), service, pods, workloads: inventory.workloadsOf(pods) }
  })
}

/** A pod that has none of the named ports gets no traffic, although it has the labels. */
function hasTargetPort({ spec: { ports = [] } = {} }: Service, pod: Pod): boolean {
  return ports.length === 0 || ports.some((port) => typeof port.targetPort !== 'string' || targetPort(pod, port) !== undefined)
}
