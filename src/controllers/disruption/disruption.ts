/**
 * Computes the allowed disruptions of each PodDisruptionBudget, which the Eviction API enforces. It also resets the DisruptionTarget
 * condition of pods that were never deleted.
 */
import { findCondition, isConditionTrue } from '../../api/conditions.js'
import { type GroupVersionResource, keyOf, splitKey } from '../../api/object.js'
import { labelSelectorOf, type Selector } from '../../api/selectors/label.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { LabelSelector } from '../../api/types/meta-v1.js'
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from '../../api/types/policy-v1.js'
import { timestamp } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { Pace, paced } from '../common/pace.js'
import { sameJson } from '../../api/same-json.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { selectorText } from '../common/selector-text.js'
import type { Controller, Outcome, View } from '../controller.js'
import { needsOwnerScale, budgetStatus, disruptedOf, expectedOf, failSafeStatus, healthyOf } from './budget.js'
import { Scales } from './scale.js'
import { SelectedPods } from './selected-pods.js'

/** A DisruptionTarget condition is stale if the pod is not deleted within this time (KEP-3329). */
const staleMs = 2 * 60_000
/** Distinguishes pod keys from PDB keys in the queue. */
const podPrefix = 'pod/'

export function disruptionController(): Controller {
  const selectors = new WeakMap<PodDisruptionBudget, Selector>()
  const selectorOf = (budget: PodDisruptionBudget) => {
    let selector = selectors.get(budget)
    if (!selector) selectors.set(budget, (selector = labelSelectorOf(budget.spec?.selector)))
    return selector
  }
  const scales = new Scales()
  const selectedPods = new SelectedPods()
  let pace: Pace | undefined
  const paceOf = (view: View) => (pace ??= new Pace(view.clock))

  const keysOfPod = (pod: Pod, view: View, change: string): readonly string[] => {
    const budgets = view.lister<PodDisruptionBudget>(resources.podDisruptionBudgets).list(pod.metadata.namespace)
    const keys = budgets.filter((budget) => selectorOf(budget).matches(pod.metadata.labels)).map(keyOf)
    for (const key of keys) selectedPods.note(key, pod)
    // An update also calls this with the old pod. Record the event only for the new one.
    if (keys.length > 1 && view.lister<Pod>(resources.pods).get(keyOf(pod)) === pod) warnMultipleBudgets(pod, keys, view)
    const now = paced(keys, view, paceOf(view))
    return change !== 'delete' && isDisruptionTarget(pod) ? [...now, podPrefix + keyOf(pod)] : now
  }
  /** An owner's scale affects every PDB that selects its pods. */
  const keysOfOwner = (namespace: string, labels: Readonly<Record<string, string>> | undefined, view: View): readonly string[] =>
    view
      .lister<PodDisruptionBudget>(resources.podDisruptionBudgets)
      .list(namespace)
      .filter((budget) => needsOwnerScale(budget) && selectorOf(budget).matches(labels))
      .map(keyOf)
  const owner = (resource: GroupVersionResource) => ({
    resource,
    toKeys: (object: Owner, view: View) => keysOfOwner(object.metadata.namespace ?? '', object.spec?.template?.metadata?.labels, view),
    changed: (object: Owner, old: Owner) => object.spec?.replicas !== old.spec?.replicas,
  })

  return {
    name: 'disruption-controller',
    eventSource: 'controllermanager',
    watches: [
      { resource: resources.podDisruptionBudgets, toKeys: (object) => [keyOf(object)] },
      { resource: resources.pods, toKeys: (object, view, change) => keysOfPod(object as Pod, view, change) },
      ...[resources.deployments, resources.replicaSets, resources.replicationControllers, resources.statefulSets].map(owner),
    ],
    async reconcile(key, view) {
      if (key.startsWith(podPrefix)) return syncStalePodDisruption(key.slice(podPrefix.length), view)
      const budget = view.lister<PodDisruptionBudget>(resources.podDisruptionBudgets).get(key)
      if (!budget) {
        selectedPods.forget(key)
        return paceOf(view).forget(key)
      }
      const pods = selectedPods.of(budget, selectorOf(budget), view.lister<Pod>(resources.pods))
      paceOf(view).ran(key, pods.length)
      return syncBudget(budget, pods, scales, view)
    },
  }
}

/** Records a warning, because the Eviction API rejects a pod that has several PDBs. */
function warnMultipleBudgets(pod: Pod, budgets: readonly string[], view: View): void {
  const names = budgets.map((key) => splitKey(key).name).sort()
  const list = names.map((name) => `"${name}"`).join(' ')
  const message = `Pod "${pod.metadata.namespace}"/"${pod.metadata.name}" matches multiple PodDisruptionBudgets [${list}]. Overlapping PDBs are unsupported for eviction.`
  view.events.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Warning', 'MultiplePodDisruptionBudgets', message)
}

interface Owner {
  readonly metadata: { readonly namespace?: string }
  readonly spec?: { readonly replicas?: number; readonly template?: { readonly metadata?: { readonly labels?: Record<string, string> } } }
}

async function syncBudget(budget: PodDisruptionBudget, pods: readonly Pod[], scales: Scales, view: View): Promise<Outcome | void> {
  const recordEvent = (type: 'Normal' | 'Warning', reason: string, message: string) =>
    view.events.event({ ...budget, apiVersion: 'policy/v1', kind: 'PodDisruptionBudget' }, type, reason, message)
  if (pods.length === 0) recordEvent('Normal', 'NoPods', 'No matching pods found')
  const now = view.clock.now()
  let scale = 0
  if (needsOwnerScale(budget)) {
    try {
      const owners = await scales.of(pods, view)
      scale = owners.scale
      if (owners.hasUnmanaged) recordEvent('Warning', 'UnmanagedPods', unmanagedMessage(budget.spec?.selector))
    } catch (error) {
      recordEvent('Warning', 'CalculateExpectedPodCountFailed', `Failed to calculate the number of expected pods: ${messageOf(error)}`)
      await write(budget, failSafeStatus(budget, messageOf(error), now), view)
      throw error
    }
  }
  const disrupted = disruptedOf(budget, pods, now)
  for (const pod of disrupted.overdue)
    view.events.event(
      { ...pod, apiVersion: 'v1', kind: 'Pod' },
      'Warning',
      'NotDeleted',
      `Pod was expected by PDB ${keyOf(budget)} to be deleted but it wasn't`,
    )
  const status = budgetStatus(budget, expectedOf(budget, pods.length, scale), healthyOf(pods, disrupted), disrupted, now)
  await write(budget, status, view)
  return disrupted.recheckMs === undefined ? undefined : { requeueAfterMs: disrupted.recheckMs + 1 }
}

async function write(budget: PodDisruptionBudget, status: PodDisruptionBudgetStatus, view: View): Promise<void> {
  if (sameJson(status, budget.status ?? {})) return
  // The Eviction API also writes this status. The resourceVersion check keeps either writer from overwriting the other.
  await view.client.resource<PodDisruptionBudget>(resources.podDisruptionBudgets).updateStatus({ ...budget, status })
}

function unmanagedMessage(selector: LabelSelector | undefined): string {
  return (
    `Pods selected by this PodDisruptionBudget (selector: ${selectorText(selector)}) were found to be unmanaged. As a result, the status ` +
    'of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ' +
    '".spec.minAvailable" field of the PDB to an integer value.'
  )
}

function isDisruptionTarget(pod: Pod): boolean {
  return isConditionTrue(pod, 'DisruptionTarget') && !pod.metadata.deletionTimestamp && !isPodFinished(pod)
}

async function syncStalePodDisruption(key: string, view: View): Promise<Outcome | void> {
  const pod = view.lister<Pod>(resources.pods).get(key)
  if (!pod || !isDisruptionTarget(pod)) return
  const since = Date.parse(findCondition(pod, 'DisruptionTarget')?.lastTransitionTime ?? '')
  const leftMs = since + staleMs - view.clock.now()
  if (leftMs > 0) return { requeueAfterMs: leftMs }
  const { namespace = '', name = '', uid, resourceVersion } = pod.metadata
  const condition = {
    type: 'DisruptionTarget',
    status: 'False',
    lastTransitionTime: timestamp(view.clock.now()),
    reason: null,
    message: null,
  }
  const body = { metadata: { uid, resourceVersion }, status: { conditions: [condition] } }
  await ignoreNotFound(view.client.resource(resources.pods).patch(namespace, name, { type: 'strategic', body }, { subresource: 'status' }))
}
