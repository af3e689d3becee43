/** Decides whether a deferred resize fits on the pod's node, and selects victims on that node if it does not. */
import { PodInfo } from '../../cache/pod-info.js'
import { fitMessage } from '../../framework/fit-error.js'
import { NodeSet } from '../../framework/node-set.js'
import { type Filter, skip } from '../../framework/plugin.js'
import type { Profile } from '../../framework/profile.js'
import { isStatus, type NodeStatus, unresolvable } from '../../framework/status.js'
import { type DryRun, noVictims, selectVictimsOnNode } from '../default-preemption/candidates.js'
import { isTerminatingByPreemption } from '../default-preemption/find.js'
import { isResizeDeferred, withAllocatedRequests } from './resize-state.js'

export type ResizeRun = Pick<DryRun, 'cycle' | 'snapshot' | 'pod' | 'budgets'>

export interface ResizeRejection {
  readonly message: string
  readonly victims: readonly PodInfo[]
}

const notHelpful = unresolvable('DefaultPreemption', 'Preemption is not helpful for pod resize')
const noResizeVictims = unresolvable('DefaultPreemption', 'No preemption victims found for pod resize')

/** Returns undefined if the resize fits. It restores the cache afterward. */
export function evaluateResize(run: ResizeRun, profile: Profile, slot: number): ResizeRejection | undefined {
  const { nodes } = run.snapshot
  const present = nodes.pods[slot] as PodInfo[]
  const order = [...present]
  const deferred = present.filter(({ pod }) => isResizeDeferred(pod))
  // The filters add the pod's own requests. Other deferred resizes count only with the resources that they already hold.
  const standIns = deferred.filter(({ key }) => key !== run.pod.key).map(({ pod }) => new PodInfo(withAllocatedRequests(pod)))
  for (const each of deferred) nodes.displace(slot, each)
  for (const each of standIns) nodes.place(slot, each)
  const rejection = evaluateAsNewPod(run, profile, slot)
  for (const each of standIns) nodes.displace(slot, each)
  for (const each of deferred) nodes.place(slot, each)
  present.splice(0, present.length, ...order)
  return rejection
}

function evaluateAsNewPod(run: ResizeRun, { options }: Profile, slot: number): ResizeRejection | undefined {
  const { cycle, snapshot, pod } = run
  const filters = options.resizeFilter.flatMap((plugin): Filter[] => {
    const filter = plugin.preFilter?.(pod, snapshot)
    return filter === undefined || filter === skip || isStatus(filter) ? [] : [filter]
  })
  const set = new NodeSet(1)
  cycle.filter(pod, filters, set.only(slot))
  if (set.count > 0) return undefined
  const status = set.statuses[slot] as NodeStatus
  if (!options.preemption) return { message: oneNodeMessage(status), victims: [] }
  const { message, victims } = preempt(run, filters, status, slot)
  return { message: oneNodeMessage(status, `preemption: ${message}`), victims }
}

function preempt(run: ResizeRun, filters: readonly Filter[], status: NodeStatus, slot: number): ResizeRejection {
  const { pod, snapshot } = run
  if (pod.pod.spec?.preemptionPolicy === 'Never') return { message: 'not eligible due to preemptionPolicy=Never.', victims: [] }
  if (snapshot.nodes.pods[slot]?.some((other) => other.priority < pod.priority && isTerminatingByPreemption(other)))
    return { message: 'not eligible due to a terminating pod on the assigned node.', victims: [] }
  const found = status.code === 'unschedulable' ? selectVictimsOnNode(run, filters, slot) : notHelpful
  if (isStatus(found)) return { message: oneNodeMessage(found === noVictims ? noResizeVictims : found), victims: [] }
  const { victims } = found
  return { message: `found potential victims for pod resize on node ${pod.nodeName}, preempting ${victims.length} victims`, victims }
}

function oneNodeMessage(status: NodeStatus, after = ''): string {
  return fitMessage({ nodeCount: 1, rejections: new Map([[status, 1]]) }, after)
}
