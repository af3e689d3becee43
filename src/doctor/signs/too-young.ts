/** Finds objects that are not healthy yet. Checks give them time to start, but the report must not pass them off as healthy. */
import { findCondition, isReady } from '../../api/conditions.js'
import type { KubeObject } from '../../api/object.js'
import { isMirrorPod, isPodActive } from '../../api/pods/pod-state.js'
import type { Deployment, StatefulSet } from '../../api/types/apps-v1.js'
import type { Node, PersistentVolumeClaim, Pod, Service } from '../../api/types/core-v1.js'
import { changedAt, msSince, startMs } from '../objects/age.js'
import { customObjects } from '../resources/custom-objects.js'
import { withoutSuperseded, youngFailureOf } from '../resources/health.js'
import { waitsForPredecessor } from '../checks/workload/succession.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Subject, subjectOf } from '../objects/subject.js'
import { statusesOf } from '../objects/workloads.js'

/** An object that is not healthy, but may only need more time. */
export interface YoungObject extends Subject {
  /** A short description of its state, such as "not ready (ContainerCreating)". */
  readonly state: string
  /** Marks an object that already shows an error, which a normal start does not. It rules out the verdict "healthy". */
  readonly isFailing?: true
}

/** The state of a pod that only needs the place of another. Unlike the other states, it is a full explanation. */
export const successorState = 'waiting for a terminating pod'

type StateOf<T> = (object: T, nowMs: number) => string | undefined

/** The longest time that a check waits before it reports a pod or a load balancer. */
const longestWaitMs = 10 * 60_000
/** A kubelet can write a pod's first conditions this long after it has started a container. */
const statusLagMs = 10_000
const errorReason = /Unschedulable|Err|BackOff|Invalid/

/** Returns the recently created or changed objects that are not healthy, including any that a check already reports. */
export async function youngObjects(cluster: Snapshot): Promise<readonly YoungObject[]> {
  const { known, nowMs } = cluster
  const find = <T extends KubeObject>(kind: string, objects: readonly T[] | undefined, stateOf: StateOf<T>): readonly YoungObject[] =>
    (objects ?? []).flatMap((object) => {
      const state = stateOf(object, nowMs)
      return state === undefined ? [] : [{ ...subjectOf(kind, object), state }]
    })
  return [
    ...find('Node', known.nodes, nodeState),
    ...find('Deployment', known.deployments, workloadState),
    ...find('StatefulSet', known.statefulSets, workloadState),
    ...(known.pods ?? []).flatMap((pod) => youngPod(cluster, pod) ?? []),
    ...find('PersistentVolumeClaim', known.persistentVolumeClaims, claimState),
    ...find('Service', known.services, serviceState),
    ...(await youngCustomObjects(cluster)),
  ]
}

async function youngCustomObjects(cluster: Snapshot): Promise<readonly YoungObject[]> {
  try {
    return withoutSuperseded((await customObjects(cluster)).objects, cluster.nowMs).flatMap((each) => {
      const state = youngFailureOf(each, cluster.nowMs)?.sign
      return state === undefined ? [] : [{ ...each.subject, state, isFailing: true as const }]
    })
  } catch {
    // The resource-status check reads the same objects, and reports the failure.
    return []
  }
}

function nodeState({ metadata, status }: Node, nowMs: number): string | undefined {
  const ready = findCondition({ status }, 'Ready')
  return ready?.status !== 'True' && msSince(nowMs, metadata.creationTimestamp) < startMs ? 'not ready' : undefined
}

/** Reports only missing pods. A pod that exists has its own entry. */
function workloadState(workload: Deployment | StatefulSet, nowMs: number): string | undefined {
  const wanted = workload.spec?.replicas ?? 1
  const created = workload.status?.replicas ?? 0
  return created < wanted && msSince(nowMs, changedAt(workload)) < startMs ? `${created} of ${wanted} pods created` : undefined
}

/** Skips mirror pods, whose status lags behind a control plane that already serves. */
function youngPod(cluster: Snapshot, pod: Pod): YoungObject | undefined {
  if (!isPodActive(pod) || isMirrorPod(pod) || isReady(pod)) return undefined
  if (waitsForPredecessor(cluster, pod)) return { ...subjectOf('Pod', pod), state: successorState }
  const since = findCondition(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp
  if (msSince(cluster.nowMs, since) >= longestWaitMs) return undefined
  const young = { ...subjectOf('Pod', pod), state: podState(pod) }
  return hasError(pod) || hasLostReadiness(pod) ? { ...young, isFailing: true } : young
}

function podState(pod: Pod): string {
  if (!pod.spec?.nodeName) return 'not scheduled'
  const reason = statusesOf(pod).find(({ state }) => state?.waiting)?.state?.waiting?.reason
  return reason ? `not ready (${reason})` : 'not ready'
}

function hasError(pod: Pod): boolean {
  if (errorReason.test(findCondition(pod, 'PodScheduled')?.reason ?? '')) return true
  return statusesOf(pod).some(({ state }) => state?.terminated?.exitCode || errorReason.test(state?.waiting?.reason ?? ''))
}

/** Returns whether the pod became unready while its containers ran. A pod that is still starting has been unready since before. */
function hasLostReadiness(pod: Pod): boolean {
  const unreadyAtMs = Date.parse(findCondition(pod, 'Ready')?.lastTransitionTime ?? '')
  return statusesOf(pod).some(({ ready, state }) => !ready && unreadyAtMs - Date.parse(state?.running?.startedAt ?? '') > statusLagMs)
}

function claimState({ metadata, status }: PersistentVolumeClaim, nowMs: number): string | undefined {
  return status?.phase === 'Pending' && msSince(nowMs, metadata.creationTimestamp) < startMs ? 'not bound' : undefined
}

function serviceState({ metadata, spec, status }: Service, nowMs: number): string | undefined {
  const isWaiting = spec?.type === 'LoadBalancer' && !status?.loadBalancer?.ingress?.length
  return isWaiting && msSince(nowMs, metadata.creationTimestamp) < longestWaitMs ? 'no external address' : undefined
}
