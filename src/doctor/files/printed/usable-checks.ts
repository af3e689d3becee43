/**
 * Selects the checks that partial objects cannot mislead. The snapshot has pods, events and workloads as far as the text shows them, and
 * any other list only if it is whole. A check that reports each object of such a list on its own gets the partial list in addition.
 */
import type { KubeObject, UnknownObject } from '../../../api/object.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import { objectsOfKind } from '../../../copy/copy.js'
import { DependencyGraph } from '../../../dependencies/graph.js'
import type { Check } from '../../findings/check.js'
import { checks } from '../../checks/checks.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { hasUnknownSpec } from '../../objects/unknown-spec.js'

/** The kinds that are served even if the text has only some of their objects. */
export const partialKinds: ReadonlySet<string> = new Set(
  'Pod Event Deployment ReplicaSet StatefulSet DaemonSet Job CronJob HorizontalPodAutoscaler'.split(' '),
)

/** These checks report the state, the events or the log of an object, or compare fields of one pod with each other or with its Service. */
const ofSingleObjects = `image-pull crash-loop missing-config not-ready init-blocked sandbox-failed tiny-memory unschedulable
  create-refused autoscaler mount-failed claim-pending load-balancer node-not-ready node-pressure node-network service-ports`.split(/\s+/)
/** These checks compare pods with each other, with Services and with workloads. */
const ofWholeNamespaces = `logged-failures access-denied server-limits pod-settings listening-address service-selector
  service-foreign-pods service-clients proxy-routes`.split(/\s+/)

/** The list whose objects a check reports, if the snapshot may lack it. */
const ownLists: Readonly<Record<string, readonly [list: keyof Snapshot['known'], kind: string]>> = {
  'claim-pending': ['persistentVolumeClaims', 'PersistentVolumeClaim'],

  'node-not-ready': ['nodes', 'Node'],
  'node-pressure': ['nodes', 'Node'],
  'node-network': ['nodes', 'Node'],
}

export const hasWholeNamespaces = (whole: ReadonlySet<string>): boolean => whole.has('Pod') && whole.has('Service')

export function usableChecks(objects: readonly UnknownObject[], whole: ReadonlySet<string>): readonly Check[] {
  const ids = [...ofSingleObjects, ...(hasWholeNamespaces(whole) ? ofWholeNamespaces : [])]
  const usable = checks.filter(({ id }) => ids.includes(id))
  return usable.map((check) => ({ ...check, run: (cluster) => check.run(viewFor(check, cluster, objects)) }))
}

function viewFor({ id }: Check, cluster: Snapshot, objects: readonly UnknownObject[]): Snapshot {
  if (id === 'unschedulable' && cluster.pods.some((pod) => !pod.spec?.nodeName && hasUnknownNeeds(cluster, pod)))
    return withList(cluster, 'nodes', undefined)
  const services = objectsOfKind<Service>(objects, 'v1', 'Service')
  if (id === 'load-balancer' && !cluster.known.services) return withServices(cluster, services, cluster.pods)
  if (id === 'service-ports') return withServices(cluster, services.filter(hasSpec), cluster.pods.filter(hasSpec))
  const [list, kind] = ownLists[id] ?? []
  if (!list) return cluster
  // A node without conditions would count as one that has never reported.
  const isUsable = ({ status }: UnknownObject): boolean => kind !== 'Node' || Object(status).conditions?.some(isReadyCondition)
  return withList(
    cluster,
    list,
    objects.filter((object) => object.kind === kind && isUsable(object)),
  )
}

/** Without the requests, selectors, tolerations and PVCs of a pod, only the scheduler's message can say why no node fits. */
function hasUnknownNeeds({ known }: Snapshot, pod: Pod): boolean {
  const hasClaims = pod.spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim) ?? false
  return hasUnknownSpec(pod) || (hasClaims && !known.persistentVolumeClaims)
}

const hasSpec = (object: KubeObject): boolean => !hasUnknownSpec(object)

function withServices(cluster: Snapshot, services: readonly Service[], pods: readonly Pod[]): Snapshot {
  return Object.create(withList(cluster, 'services', services), { graph: { value: new DependencyGraph({ pods, services }) } })
}

const isReadyCondition = ({ type }: { readonly type: string }): boolean => type === 'Ready'

/** The view inherits the other lists, because spreading would run the getters of the unknown ones, which throw. */
function withList(cluster: Snapshot, list: string, value: readonly KubeObject[] | undefined): Snapshot {
  return Object.create(cluster, { known: { value: { ...cluster.known, [list]: value } }, ...(value && { [list]: { value } }) })
}
