import { hasReason } from '../../api/status.js'
import type { Pod, PodStatus } from '../../api/types/core-v1.js'
import type { ResourceClient } from '../../client/client.js'
import { kubeletConditions } from '../pods/conditions.js'
import { currentAttempt, isTerminalPhase } from '../pods/containers.js'
import { withApiSource } from '../pods/source.js'
import type { Waiting } from '../pods/status.js'
import { statusPatch } from '../pods/status-patch.js'
import type { RuntimePod } from '../runtime.js'
import { isNewer, type PodRecord } from './pod-record.js'

/** Reconciles a pod's record with its API object. */

/** Deletes a pod whose containers have exited. It succeeds if the pod was already deleted or replaced. */
export async function deletePod(pods: ResourceClient<Pod>, pod: Pod): Promise<void> {
  const { namespace = '', name = '', uid = '' } = pod.metadata
  try {
    await pods.delete(namespace, name, { gracePeriodSeconds: 0, preconditions: { uid } })
  } catch (error) {
    if (!hasReason(error, 'NotFound') && !hasReason(error, 'Conflict')) throw error
  }
}

/** Returns the status patch, or undefined if the API object is up to date. */
export function patchOf({ apiPod, status, resize }: PodRecord) {
  return apiPod && status ? statusPatch(apiPod.metadata.uid ?? '', apiPod.status ?? {}, status, resize?.isEvaluationOutdated) : undefined
}

const own = new Set<string>(kubeletConditions)

/** Records the pod's current API object, which is older than the previous one if the store has been restored. */
export function setApiPod(record: PodRecord, pod: Pod): void {
  const { apiPod: before, isStatic } = record
  if (before && !isStatic && cannotContinue(before, pod)) {
    record.gone = true
    return
  }
  const lostItsEnd = isTerminalPhase(before?.status?.phase) && !isTerminalPhase(pod.status?.phase)
  // The last report has facts that the runtime does not, such as the start time and the result of a pod whose containers were removed.
  if (before?.status && (lostItsEnd || isNewer(before, pod))) record.status ??= kubeletStatus(before.status)
  record.apiPod = pod
  if (!isStatic) record.pod = withApiSource(pod)
}

/** Only a restore undoes a deletion or a binding. The pod's containers must then end, and the pod starts over with a new record. */
function cannotContinue(before: Pod, pod: Pod): boolean {
  const isUndeleted = before.metadata.deletionTimestamp !== undefined && pod.metadata.deletionTimestamp === undefined
  return isUndeleted || before.spec?.nodeName !== pod.spec?.nodeName
}

/** Returns a status without the parts that other components write. */
function kubeletStatus(status: PodStatus): PodStatus {
  const {
    nominatedNodeName: _node,
    resourceClaimStatuses: _claims,
    extendedResourceClaimStatus: _extended,
    conditions = [],
    ...rest
  } = status
  return { ...rest, conditions: conditions.filter(({ type }) => own.has(type)) }
}

/** Returns the last computed status, plus the conditions that other clients own. */
export function knownStatus({ status, apiPod }: PodRecord): PodStatus {
  if (!status) return apiPod?.status ?? {}
  const foreign = (apiPod?.status?.conditions ?? []).filter(({ type }) => !own.has(type))
  if (foreign.length === 0) return status
  return { ...status, conditions: [...(status.conditions ?? []), ...foreign] }
}

/** Keeps a starting container's waiting reason until it runs, because the intermediate states are not informative. */
export function keepWaiting(record: PodRecord, runtime: RuntimePod | undefined, waiting: Map<string, Waiting>): void {
  const { containerStatuses = [], initContainerStatuses = [] } = knownStatus(record)
  for (const { name, state } of [...initContainerStatuses, ...containerStatuses]) {
    const { reason, message } = state?.waiting ?? {}
    const isStarting = record.busy?.has(name) || currentAttempt(runtime, name)?.state === 'created'
    if (reason && isStarting) waiting.set(name, { reason, ...(message ? { message } : {}) })
  }
}

/** Returns the restart count to continue from after a kubelet restart or RestartAllContainers. */
export function restartsBefore(record: PodRecord, container: string): number {
  return Math.max(restartsIn(record.apiPod?.status, container), restartsIn(record.status, container))
}

function restartsIn({ containerStatuses = [], initContainerStatuses = [] }: PodStatus = {}, container: string): number {
  const status = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === container)
  return status?.containerID ? status.restartCount + 1 : (status?.restartCount ?? 0)
}
