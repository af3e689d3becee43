import { findCondition, isReady } from '../../../api/conditions.js'
import { groupBy } from '../../../api/lists.js'
import { isPodActive, isPodFinished } from '../../../api/pods/pod-state.js'
import { podReferences } from '../../../api/pods/references.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { PodInfo } from '../../../scheduler/cache/pod-info.js'
import { ageMs, conditionAgeMs, startMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { schedulerSubjects, subjectOf, subjectText } from '../../objects/subject.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { concluded, type Conclusion, quoted } from '../../findings/conclusion.js'
import { inNamespace, ownerOf } from '../../objects/lookups.js'
import { settledPods } from '../node/in-transit.js'
import { currentMisfit, eligibleNodes, type Residents, type WaitingPod, withExcludedNodes } from './node-fit.js'
import { brokenRule, confinedVolume, rolloutDeadlock } from './placement-rules.js'
import { podClaims, type PodClaims } from './pod-claims.js'
import { withPreemptor } from './preemptor.js'
import { extenderReason, schedulerReason, statedReasons } from '../../errors/scheduler-message.js'
import { waitsForPredecessor } from './succession.js'

/** The longest back-off of the scheduler. */
const retryMs = 10_000
/** PVC binding and preemption finish within this time. */
const graceMs = 30_000
/** A busy scheduler can take this long to process a pod. */
const unseenMs = 60_000
/** How long a gate may hold pods back, and a new node may take to join. */
const reportAfterMs = 10 * 60_000
/** The events with which the Cluster Autoscaler and Karpenter announce a new node. */
const scaleUpReasons: ReadonlySet<string> = new Set(['TriggeredScaleUp', 'Nominated'])
/** Matches the provider ID of a node in a cloud, where an autoscaler may add a different kind of node. */
const cloudProvider = /^(?!kind:|k3s:)./

/** Explains unschedulable pods with labels and amounts, because the scheduler's message only counts nodes. */
export const unschedulable: Check = {
  id: 'unschedulable',
  area: 'application',
  title: 'pods that cannot be scheduled (requests, labels, taints, PVCs)',
  explanation: {
    reads: 'Pods, their events, nodes, workloads, PVCs, PersistentVolumes, StorageClasses and ResourceQuotas.',
    manually: "Read the FailedScheduling event. Compare the pod's requests, selectors and tolerations with the nodes.",
    commands: ['kubectl describe pod POD -n NAMESPACE', 'kubectl describe nodes'],
  },
  async run(cluster) {
    const waiting = settledPods(cluster).filter((pod): pod is WaitingPod => pod.spec !== undefined && !pod.spec.nodeName)
    const blocked = waiting.filter((pod) => !waitsForPredecessor(cluster, pod))
    const alike = grouped(blocked, (pod) => `${subjectText(ownerOf('Pod', pod))} ${findCondition(pod, 'PodScheduled')?.reason}`)
    const held = alike.flatMap((pods) => (isHopeless(cluster, pods[0]) ? pods : pods.filter((pod) => isOverdue(cluster, pod))))
    if (held.length === 0) return []
    const unseen: Pod[] = []
    const rejected: WaitingPod[] = []
    for (const pod of held) {
      const claims = await podClaims(cluster, pod)
      if (isGettingVolume(cluster, pod, claims)) continue
      // The scheduler sets no condition while a volume is being provisioned for the selected node.
      if (findCondition(pod, 'PodScheduled') || claims.boundLater) rejected.push(pod)
      else unseen.push(pod)
    }
    const unfinished = cluster.pods.filter((pod) => !isPodFinished(pod)).map((pod) => new PodInfo(pod))
    const residents = groupBy(unfinished, ({ nodeName }) => nodeName)
    const findings = grouped(rejected, cluster.ownerText).map(async (pods) => ({
      ...concluded(`${cluster.ownerText(pods[0])} cannot be scheduled`, await conclusionOf(cluster, pods[0], residents)),
      about: pods.map((pod) => subjectOf('Pod', pod)),
      evidence: [`${podsText(pods)} ${pods.length > 1 ? 'are' : 'is'} Pending: ${schedulerMessage(pods[0]) || 'no node is assigned'}`],
    }))
    return [...unseenFindings(unseen), ...(await Promise.all(findings))]
  },
}

const schedulerMessage = (pod: Pod): string => findCondition(pod, 'PodScheduled')?.message ?? ''

/** Returns whether the scheduler has rejected the pod for a reason that only a user can remove, so that it needs no grace period. */
function isHopeless(cluster: Snapshot, pod: WaitingPod): boolean {
  const { nodes } = cluster.known
  if (findCondition(pod, 'PodScheduled')?.reason !== 'Unschedulable') return false
  if (!nodes?.length || nodes.some(({ spec }) => cloudProvider.test(spec?.providerID ?? ''))) return false
  const eligible = eligibleNodes(cluster, pod, [])
  if ('why' in eligible || eligible.every(({ spec }) => spec?.unschedulable)) return true
  // An anti-affinity or a lack of room can yield to a node that becomes ready or a pod that ends, so wait for those.
  const isEnding = (each: Pod): boolean =>
    Boolean(each.metadata.deletionTimestamp) || (isPodActive(each) && each.spec?.restartPolicy !== 'Always')
  if (ageMs(cluster.nowMs, pod) <= retryMs || !eligible.every(isReady)) return false
  if (schedulerMessage(pod).includes('anti-affinity rules')) return !inNamespace(cluster.pods, pod.metadata.namespace).some(isEnding)
  // A rollout removes an old pod when a new one becomes ready.
  const isStarting = (each: Pod): boolean =>
    Boolean(each.spec?.nodeName) && !isReady(each) && cluster.ownerText(each) === cluster.ownerText(pod)
  const isFull = schedulerMessage(pod).includes('Insufficient') && !pod.status?.nominatedNodeName
  return isFull && !cluster.pods.some((each) => isEnding(each) || isStarting(each))
}

function isOverdue(cluster: Snapshot, pod: Pod): boolean {
  const condition = findCondition(pod, 'PodScheduled')
  const waitedMs = conditionAgeMs(cluster.nowMs, pod, 'PodScheduled')
  if (!condition) return waitedMs > unseenMs
  const isNodeComing = cluster.eventsOf(subjectOf('Pod', pod)).some(({ reason = '' }) => scaleUpReasons.has(reason))
  return waitedMs >= (isNodeComing || condition.reason === 'SchedulingGated' ? reportAfterMs : graceMs)
}

/** Cloud providers need time to provision a disk, so waiting for one is normal at first. */
function isGettingVolume({ known, nowMs }: Snapshot, pod: Pod, { unbound, boundLater }: PodClaims): boolean {
  if (ageMs(nowMs, pod) >= startMs) return false
  if (unbound) return unbound.because !== undefined
  if (findCondition(pod, 'PodScheduled')) return schedulerMessage(pod).includes('unbound')
  return known.persistentVolumeClaims ? boundLater !== undefined : podReferences(pod).persistentVolumeClaims.size > 0
}

async function conclusionOf(cluster: Snapshot, pod: WaitingPod, residents: Residents): Promise<Conclusion> {
  const gates = (pod.spec.schedulingGates ?? []).map(({ name }) => name)
  if (gates.length > 0)
    return {
      why: `it is blocked by the scheduling ${gates.length === 1 ? 'gate' : 'gates'} ${gates.join(', ')}`,
      remedy: 'Check that the controller that owns the gate is running.',
    }
  const message = schedulerMessage(pod)
  const { unbound, boundLater, volumes } = await podClaims(cluster, pod)
  const stated = rolloutDeadlock(cluster, pod, message) ?? unbound ?? extenderReason(message)
  if (stated) return stated
  const fallback: Conclusion = {
    why: '',
    message: quoted(message.replace(/\. .*$/s, '')),
    remedy: "Change the pod or the nodes so that one node meets the scheduler's requirements.",
    commands: [kubectlOn('describe', subjectOf('Pod', pod))],
  }
  if (!cluster.known.nodes) return statedReasons(message) ?? (message ? fallback : (boundLater ?? fallback))
  const eligible = eligibleNodes(cluster, pod, volumes)
  if ('why' in eligible) return eligible
  const misfit = currentMisfit(pod, eligible, residents)
  if (misfit) return withPreemptor(cluster, pod, withExcludedNodes(misfit, pod, cluster.nodes))
  const rule = confinedVolume(cluster.nodes, volumes, message) ?? brokenRule(cluster, pod, message)
  return rule ?? schedulerReason(message) ?? boundLater ?? fallback
}

export const defaultScheduler = 'default-scheduler'
const [schedulerItself, schedulerLease] = schedulerSubjects

/** Reports the pods that no scheduler has processed, with one finding for each scheduler name. */
export function unseenFindings(unseen: readonly Pod[]): readonly Finding[] {
  return grouped(unseen, schedulerOf).map((group) => {
    const scheduler = schedulerOf(group[0])
    const isDefault = scheduler === defaultScheduler
    return {
      cause: isDefault
        ? 'kube-scheduler is not scheduling new pods'
        : `no scheduler named ${scheduler} is scheduling the pods that specify it`,
      about: [...(isDefault ? [schedulerItself] : []), ...group.map((pod) => subjectOf('Pod', pod))],
      because: isDefault ? [schedulerLease] : [],
      evidence: [`${podsText(group)}: no node assigned and no PodScheduled condition`],
      remedy: isDefault
        ? 'Check that it is running, and read its log.'
        : sh`Start that scheduler, or remove schedulerName: ${scheduler} from the pod spec.`,
      commands: isDefault ? ['kubectl logs -n kube-system -l component=kube-scheduler'] : [],
    }
  })
}

const schedulerOf = ({ spec }: Pod) => spec?.schedulerName ?? defaultScheduler
