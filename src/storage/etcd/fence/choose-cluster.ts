/** Chooses the one cluster that an API server uses when its endpoints belong to several. */
import { clusterIn } from './cluster-views.js'
import type { MemberView } from './member-view.js'
import type { Replacement } from './records.js'
import { tookOverHost } from './succession.js'

export interface EndpointState {
  /** The last view from the endpoint. */
  readonly view: MemberView
  readonly responds: boolean
  readonly replacement: Replacement | undefined
}

/** Returns a cluster ID, or undefined if none can be used. An unreachable cluster still counts, so an outage never moves clients. */
export function chooseCluster(endpoints: readonly EndpointState[], current: string | undefined): string | undefined {
  const views = endpoints.map(({ view }) => view)
  const live = endpoints.filter(({ responds, replacement }) => responds && !replacement).map(({ view }) => view)
  const replaced = endpoints.filter(({ replacement }) => replacement)
  const isSuccessor = ({ clusterId }: MemberView): boolean => replaced.some(({ replacement }) => replacement?.successorId === clusterId)
  const continuesReplaced = (view: MemberView): boolean =>
    isSuccessor(view) || replaced.some((each) => each.view.kubernetesUid === view.kubernetesUid)
  // A restore with etcd's own tools can leave too little evidence to fence the previous cluster.
  const isAbandoned = ({ clusterId }: MemberView): boolean =>
    clusterIn(live, clusterId).length === 0 && live.some((view) => tookOverHost([view], clusterIn(views, clusterId)))
  const usable = endpoints
    .filter(({ view, replacement }) => !replacement && !isAbandoned(view) && (replaced.length === 0 || continuesReplaced(view)))
    .map(({ view }) => view)
  const [best] = usable.toSorted(
    (a, b) =>
      Number(isSuccessor(b)) - Number(isSuccessor(a)) ||
      Number(b.kubernetesUid !== undefined) - Number(a.kubernetesUid !== undefined) ||
      clusterIn(views, b.clusterId).length - clusterIn(views, a.clusterId).length ||
      Number(b.clusterId === current) - Number(a.clusterId === current),
  )
  return best?.clusterId
}
