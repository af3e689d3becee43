/**
 * Copies spec.hard to status.hard and computes status.used for each ResourceQuota. Admission charges for new objects. This controller
 * releases the usage of deleted or finished ones and corrects any drift.
 */
import { type GroupVersionResource, keyOf, type KubeObject } from '../../api/object.js'
import { quantityMilliValue } from '../../api/quantity.js'
import { ignoreNotFound } from '../../api/status.js'
import type { ClaimLookups } from '../../api/resource-usage/claim.js'
import type { Pod, ResourceQuota } from '../../api/types/core-v1.js'
import type { DeviceClass, ResourceClaim } from '../../api/types/resource-v1.js'
import { resources } from '../../client/resources.js'
import type { ObjectMonitors } from '../common/object-monitors.js'
import { sameJson } from '../../api/same-json.js'
import type { Controller, Outcome, View, Watch } from '../controller.js'
import { claimChanged, podChanged, serviceChanged } from './changes.js'
import { ObjectCounts } from './object-counts.js'
import { SettledVersions } from './settled-versions.js'
import { type Counted, countedResources, quotaStatus } from './status.js'

export interface ResourceQuotaOptions {
  readonly syncPeriodMs: number
  readonly monitors: ObjectMonitors
}

/** Changes are batched. A recount scans the namespace, so the delay grows with the number of objects. */
const gatherMs = 50
const gatherMsPerObject = 0.2
/** Admission has already charged for a new object. This later recount corrects a count made from a stale cache. */
const addedMs = 2_000
/** The resources that are cached as full objects, so that usage can be computed from their specs. */
const fullyCached: ReadonlyMap<string, GroupVersionResource> = new Map(
  [
    resources.pods,
    resources.services,
    resources.persistentVolumeClaims,
    resources.replicationControllers,
    resources.resourceQuotas,
    resources.resourceClaims,
  ].map((of) => [`${of.resource}.${of.group}`, of]),
)

export function resourceQuotaController({ syncPeriodMs, monitors }: ResourceQuotaOptions): Controller {
  let counts: ObjectCounts | undefined
  /** How many objects each quota counted last. */
  const sizes = new Map<string, number>()
  const versions = new SettledVersions()
  const wake = (namespace: string, view: View, change: 'add' | 'update' | 'delete') => {
    for (const quota of view.lister<ResourceQuota>(resources.resourceQuotas).list(namespace)) {
      const key = keyOf(quota)
      view.enqueue(key, change === 'add' ? addedMs : gatherMs + Math.ceil(gatherMsPerObject * (sizes.get(key) ?? 0)))
    }
  }
  /** Returns a watch that enqueues the namespace's quotas after a delay. */
  const counted = (resource: GroupVersionResource, changed: (now: KubeObject, old: KubeObject) => boolean): Watch => ({
    resource,
    changed,
    toKeys(object, view, change) {
      wake(object.metadata.namespace ?? '', view, change)
      return []
    },
  })
  const never = () => false
  return {
    name: 'resourcequota-controller',
    isRoutine: true,
    watches: [
      {
        resource: resources.resourceQuotas,
        toKeys: (object, view, change) => {
          wake(object.metadata.namespace ?? '', view, change)
          return change === 'delete' ? [] : [keyOf(object)]
        },
        changed: (object, old) => !sameJson((object as ResourceQuota).spec, (old as ResourceQuota).spec),
      },
      counted(resources.pods, podChanged),
      counted(resources.services, serviceChanged),
      counted(resources.persistentVolumeClaims, claimChanged),
      counted(resources.replicationControllers, never),
      counted(resources.resourceClaims, never),
      // DeviceClasses map ResourceClaims to extended resources. As upstream, a change takes effect at the next resync.
      { resource: resources.deviceClasses, toKeys: () => [] },
    ],
    start(view) {
      counts = new ObjectCounts(view, monitors, {
        onObjectChange: (namespace, change) => wake(namespace, view, change),
        onResourceChange: () => enqueueAll(view),
      })
      resync(view, syncPeriodMs)
    },
    async reconcile(key, view): Promise<Outcome | undefined> {
      const quota = view.lister<ResourceQuota>(resources.resourceQuotas).get(key)
      if (!quota || !counts) {
        sizes.delete(key)
        versions.forget(key)
        return undefined
      }
      const namespace = quota.metadata.namespace ?? ''
      const found: Counted[] = []
      for (const of of countedResources(quota)) {
        const known = fullyCached.get(`${of.resource}.${of.group}`)
        const objects = known ? view.lister(known).list(namespace) : await counts.objects(of, namespace)
        if (objects) found.push({ ...of, objects })
      }
      sizes.set(
        key,
        found.reduce((sum, { objects }) => sum + objects.length, 0),
      )
      const status = quotaStatus(quota, found, view.clock.now(), surroundings(view))
      const waitMs = versions.waitMs(key, quota.metadata.resourceVersion ?? '', view.clock.now())
      if (!status) return undefined
      if (waitMs > 0 && isLower(status.used, quota.status?.used)) return { requeueAfterMs: waitMs }
      const written = await ignoreNotFound(view.client.resource<ResourceQuota>(resources.resourceQuotas).updateStatus({ ...quota, status }))
      if (written) versions.wrote(key, written.metadata.resourceVersion ?? '')
      return undefined
    },
  }
}

function enqueueAll(view: View): void {
  for (const quota of view.lister<ResourceQuota>(resources.resourceQuotas).list()) view.enqueue(keyOf(quota))
}

function surroundings(view: View): ClaimLookups {
  return {
    deviceClass: (name) => view.lister<DeviceClass>(resources.deviceClasses).get(name),
    pod: (key) => view.lister<Pod>(resources.pods).get(key),
    claims: (namespace) => view.lister<ResourceClaim>(resources.resourceClaims).list(namespace),
  }
}

function isLower(used: Readonly<Record<string, string>> = {}, before: Readonly<Record<string, string>> = {}): boolean {
  return Object.entries(used).some(([name, amount]) => quantityMilliValue(amount) < quantityMilliValue(before[name] ?? amount))
}

/**
 * Periodically recounts every quota, as upstream does. A terminating pod stops counting after its grace period, which causes no watch
 * event.
 */
function resync(view: View, periodMs: number): void {
  const cancel = view.clock.timer(periodMs, () => {
    enqueueAll(view)
    view.signal.removeEventListener('abort', cancel)
    if (!view.signal.aborted) resync(view, periodMs)
  })
  view.signal.addEventListener('abort', cancel, { once: true })
}
