/** Calculates the one result from which all predictions for a node or zone follow. */
import { isReady } from '../../api/conditions.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import { nodeLeaseNamespace, serviceNameLabel } from '../../api/well-known.js'
import type { ToleranceInput } from '../../availability/tolerance.js'
import { type Budget, effectsOfLoss, type Leader, type LossEffects, type PlacedService } from '../../availability/what-if.js'
import type { MarginView } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'
import { holderNode } from '../view/leases.js'
import { marginView } from '../view/margin.js'
import { hasFailed } from '../view/nodes.js'
import { controlPlaneOf, type Picture } from '../view/picture.js'
import { fateOf } from '../view/pods.js'
import { leaderOf } from '../view/store.js'

export interface Loss extends Omit<LossEffects, 'tolerance'> {
  /** The margin afterward. If its level is "down", all leaders are lost and no pod is replaced. */
  readonly margin: MarginView
  /** It is true if the control plane is visible, and has no part on the lost nodes. */
  readonly sparesControlPlane: boolean
  /** The resources that the calculation could not take into account. */
  readonly unknown: readonly string[]
}

const apiService = 'default/kubernetes'

export function lossOf(nodes: readonly string[], picture: Picture): Loss {
  const { cache, components, store } = picture
  const lost = new Set(nodes)
  const failed = new Set([...picture.nodes.values()].filter(hasFailed).map(({ name }) => name))
  const controlPlane = controlPlaneOf(picture)
  const leaders = leadersOf(picture)
  const { tolerance, ...effects } = effectsOfLoss(lost, {
    controlPlane,
    failed,
    leaders,
    pods: [...new Set([...lost, ...failed])].flatMap((node) =>
      cache.podsOn(node).map((pod) => {
        const { namespace = '', labels = {}, deletionTimestamp } = pod.metadata
        return { namespace, node, labels, isReady: isReady(pod) && !deletionTimestamp, fate: fateOf(pod) }
      }),
    ),
    services: servicesOf(cache).map((service) => withApiServers(service, controlPlane)),
    budgets: budgetsOf(cache),
  })
  const margin = marginView(tolerance, picture)
  const controlPlaneNodes = [...components.map(({ node }) => node), ...store.members.map(({ name }) => name)]
  return {
    ...effects,
    margin,
    // A leader on any node has to renew its Lease through the API.
    leaders: margin.level === 'down' ? leaders : effects.leaders,
    sparesControlPlane: controlPlane !== undefined && !controlPlaneNodes.some((name) => lost.has(name)),
    unknown: cache.missing().map(({ noun }) => noun),
  }
}

/** Includes the leaders of operators, whose Leases are in any namespace. */
function leadersOf({ cache, nodes, store }: Picture): Leader[] {
  const etcd = leaderOf(store)
  const leases = cache.leases.list().filter(({ metadata }) => metadata.namespace !== nodeLeaseNamespace)
  return [
    ...(etcd ? [{ name: 'etcd', node: etcd.name }] : []),
    ...leases.flatMap((lease) => {
      const { namespace, name = '' } = lease.metadata
      const node = holderNode(lease, cache, nodes)
      const leaseMs = (lease.spec?.leaseDurationSeconds ?? 0) * 1000
      return node ? [{ name: namespace === 'kube-system' ? name : `${namespace}/${name}`, node, leaseMs }] : []
    }),
  ]
}

function servicesOf(cache: ApiCache): PlacedService[] {
  const services = new Map<string, Map<string, string>>()
  for (const { metadata, endpoints } of cache.slices.list()) {
    const service = metadata.labels?.[serviceNameLabel]
    if (!service) continue
    const name = `${metadata.namespace}/${service}`
    const nodeByEndpoint = services.get(name) ?? new Map<string, string>()
    services.set(name, nodeByEndpoint)
    // A dual-stack Service lists each pod once for each IP family.
    for (const { addresses, conditions, nodeName = '', targetRef } of endpoints ?? [])
      if (conditions?.ready !== false) nodeByEndpoint.set(targetRef?.uid ?? addresses.join(), nodeName)
  }
  return [...services].map(([name, nodeByEndpoint]) => ({ name, endpoints: [...nodeByEndpoint.values()] }))
}

/** The endpoints of the API's own Service name no nodes, and the API servers of a local cluster share one address. */
function withApiServers(service: PlacedService, controlPlane: ToleranceInput | undefined): PlacedService {
  if (service.name !== apiService || service.endpoints.length === 0 || !controlPlane) return service
  return { ...service, endpoints: controlPlane.apiServers.filter(({ isHealthy }) => isHealthy).map(({ name }) => name) }
}

function budgetsOf(cache: ApiCache): Budget[] {
  return cache.budgets.list().map(({ metadata: { namespace = '', name = '' }, spec, status }) => ({
    namespace,
    name,
    selector: labelSelectorOf(spec?.selector),
    healthy: status?.currentHealthy ?? 0,
    needed: status?.desiredHealthy ?? 0,
  }))
}
