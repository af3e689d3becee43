/**
 * Maintains the Endpoints object of every Service that has a selector. The object exists even if it is empty, and is deleted with its
 * Service. The Endpoints of a Service without a selector are not modified.
 */
import { keyOf, splitKey } from '../../api/object.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Endpoints, Pod, Service } from '../../api/types/core-v1.js'
import { triggerTimeAnnotation } from '../../api/well-known.js'
import { assert, messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import { batched, changesEndpoints, hasClusterIp, headlessLabel } from '../common/service-pods.js'
import { sameJson } from '../../api/same-json.js'
import { MutationCache } from '../common/latest.js'
import { Pace } from '../common/pace.js'
import { ServiceMembers } from '../common/service-members.js'
import { TriggerTimeTracker } from '../common/trigger-times.js'
import type { Controller, Outcome, View } from '../controller.js'
import { addressesMax, countAddresses, subsetsOf, truncate } from './subsets.js'

const managedByLabel = 'endpoints.kubernetes.io/managed-by'
/** For pacing, writing an address counts as reconciling ten pods. The largest object is then written at most once a second. */
const costPerAddress = 10
const overCapacityAnnotation = 'endpoints.kubernetes.io/over-capacity'
/** Marks an Endpoints object as a legacy leader election lock. It has no Service and must not be deleted. */
export const leaderAnnotation = 'control-plane.alpha.kubernetes.io/leader'

export interface EndpointOptions {
  /** --endpoint-updates-batch-period */
  readonly batchPeriodMs?: number
}

export function endpointController({ batchPeriodMs = 0 }: EndpointOptions = {}): Controller {
  let state: ControllerState | undefined
  return {
    name: 'endpoints-controller',
    eventSource: 'endpoint-controller',
    watches: [
      {
        resource: resources.services,
        toKeys: (object) => state?.members.serviceKeys(object) ?? [],
        forget(key) {
          if (state) for (const each of [state.members, state.times, state.pace]) each.forget(key)
        },
      },
      {
        resource: resources.pods,
        toKeys: (object, view) => batched(state?.members.podKeys(object as Pod) ?? [], batchPeriodMs, view),
        changed: changesEndpoints,
      },
      // Recreate deleted Endpoints.
      { resource: resources.endpoints, toKeys: (object, _view, change) => (change === 'delete' ? [keyOf(object)] : []) },
    ],
    start(view) {
      state = {
        members: new ServiceMembers(view),
        times: new TriggerTimeTracker(),
        latest: new MutationCache(view.informer<Endpoints>(resources.endpoints)),
        pace: new Pace(view.clock),
      }
      // A Service may have been deleted while the controller was not running.
      for (const endpoints of view.lister<Endpoints>(resources.endpoints).list()) {
        if (!endpoints.metadata.annotations?.[leaderAnnotation]) view.enqueue(keyOf(endpoints))
      }
    },
    async reconcile(key, view) {
      assert(state, 'reconcile before start')
      return reconcile(key, view, state)
    },
  }
}

interface ControllerState {
  readonly members: ServiceMembers
  readonly times: TriggerTimeTracker
  readonly latest: MutationCache<Endpoints>
  readonly pace: Pace
}

async function reconcile(key: string, view: View, { members, times, latest, pace }: ControllerState): Promise<Outcome | void> {
  const service = view.lister<Service>(resources.services).get(key)
  const present = latest.get(key)
  if (!service) {
    latest.forget(key)
    const { namespace, name } = splitKey(key)
    if (present) await ignoreNotFound(view.client.resource(resources.endpoints).delete(namespace, name))
    return undefined
  }
  if (service.spec?.type === 'ExternalName' || !service.spec?.selector) return undefined
  const waitMs = pace.delayMs(key)
  if (waitMs > 0) return { requeueAfterMs: waitMs }
  const pods = members.of(service)
  const triggerTime = times.observe(key, service, pods)
  const wanted = desired(service, pods, present, triggerTime)
  if (!wanted) return undefined
  await write(view, wanted, present, latest)
  // Each write sends the whole object, so its cost grows with the number of addresses.
  pace.ran(key, countAddresses(wanted.subsets ?? []) * costPerAddress)
  return undefined
}

/** Returns the desired Endpoints, or undefined if no update is needed. A new trigger time alone does not cause an update. */
export function desired(
  service: Service,
  pods: readonly Pod[],
  present: Endpoints | undefined,
  triggerTime: string | undefined,
): Endpoints | undefined {
  const all = subsetsOf(service, pods)
  const subsets = [...truncate(all)]
  const isOver = countAddresses(all) > addressesMax
  const labels = {
    ...service.metadata.labels,
    [managedByLabel]: 'endpoint-controller',
    ...(hasClusterIp(service) ? {} : { [headlessLabel]: '' }),
  }
  if (hasClusterIp(service)) delete (labels as Record<string, string>)[headlessLabel]
  const { [triggerTimeAnnotation]: _, [overCapacityAnnotation]: isMarked, ...annotations } = present?.metadata.annotations ?? {}
  if (
    present &&
    sameJson(present.subsets ?? [], subsets) &&
    sameJson(present.metadata.labels, labels) &&
    (isMarked === 'truncated') === isOver
  ) {
    return undefined
  }
  if (triggerTime) annotations[triggerTimeAnnotation] = triggerTime
  if (isOver) annotations[overCapacityAnnotation] = 'truncated'
  const { namespace, name } = service.metadata
  return {
    ...present,
    metadata: { ...present?.metadata, namespace, name, labels, annotations },
    subsets,
  }
}

async function write(view: View, wanted: Endpoints, present: Endpoints | undefined, latest: MutationCache<Endpoints>): Promise<void> {
  const endpoints = view.client.resource<Endpoints>(resources.endpoints)
  try {
    latest.wrote(await (present ? endpoints.update(wanted) : endpoints.create(wanted)))
  } catch (error) {
    if (!present && isNamespaceTerminatingError(error)) return
    if (!hasReason(error, 'Conflict') && !hasReason(error, 'AlreadyExists')) {
      const about = { ...wanted, apiVersion: 'v1', kind: 'Endpoints' }
      const [reason, verb] = present ? ['FailedToUpdateEndpoint', 'update'] : ['FailedToCreateEndpoint', 'create']
      view.events.event(about, 'Warning', reason, `Failed to ${verb} endpoint ${keyOf(wanted)}: ${messageOf(error)}`)
    }
    throw error
  }
}
