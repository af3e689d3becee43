/** Prepares the input of the what-if calculation from the current picture. */
import { isReady } from '../../api/conditions.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import { nodeLeaseNamespace, serviceNameLabel } from '../../api/well-known.js'
import { type Budget, effectsOfLoss, type Leader, type PlacedService } from '../../availability/what-if.js'
import type { LossView } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'
import { holderNode } from '../view/leases.js'
import { marginView } from '../view/margin.js'
import { controlPlaneOf, type Picture } from '../view/picture.js'
import { fateOf } from '../view/pods.js'
import { leaderOf } from '../view/store.js'

export function lossView(nodes: readonly string[], picture: Picture): LossView {
  const { cache } = picture
  const lost = new Set(nodes)
  const { tolerance, ...effects } = effectsOfLoss(lost, {
    controlPlane: controlPlaneOf(picture),
    leaders: leadersOf(picture),
    pods: nodes.flatMap((node) =>
      cache.podsOn(node).map((pod) => {
        const { namespace = '', labels = {}, deletionTimestamp } = pod.metadata
        return { namespace, node, labels, isReady: isReady(pod) && !deletionTimestamp, fate: fateOf(pod) }
      }),
    ),
    services: servicesOf(cache),
    budgets: budgetsOf(cache),
  })
  const hostsControlPlane = [...picture.components.map(({ node }) => node), ...picture.store.members.map(({ name }) => name)].some((name) =>
    lost.has(name),
  )
  return {
    ...effects,
    margin: hostsControlPlane ? marginView(tolerance, picture) : undefined,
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

function budgetsOf(cache: ApiCache): Budget[] {
  return cache.budgets.list().map(({ metadata: { namespace = '', name = '' }, spec, status }) => ({
    namespace,
    name,
    selector: labelSelectorOf(spec?.selector),
    healthy: status?.currentHealthy ?? 0,
    needed: status?.desiredHealthy ?? 0,
  }))
}
