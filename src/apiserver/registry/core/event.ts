import type { Event } from '../../../api/types/core-v1.js'
import type { Strategy } from '../strategy.js'

/** The strategy for core/v1 Events, which expire after --event-ttl. */
export function eventStrategy(ttlSeconds: number): Strategy<Event> {
  return {
    resource: { group: '', resource: 'events' },
    generation: 'none',
    allowCreateOnUpdate: true,
    isOwner: false,
    ttlSeconds: () => ttlSeconds,
    selectableFields: {
      'involvedObject.kind': (event) => event.involvedObject?.kind ?? '',
      'involvedObject.namespace': (event) => event.involvedObject?.namespace ?? '',
      'involvedObject.name': (event) => event.involvedObject?.name ?? '',
      'involvedObject.uid': (event) => event.involvedObject?.uid ?? '',
      'involvedObject.apiVersion': (event) => event.involvedObject?.apiVersion ?? '',
      'involvedObject.resourceVersion': (event) => event.involvedObject?.resourceVersion ?? '',
      'involvedObject.fieldPath': (event) => event.involvedObject?.fieldPath ?? '',
      reason: (event) => event.reason ?? '',
      reportingComponent: (event) => event.reportingComponent ?? '',
      source: (event) => event.source?.component || (event.reportingComponent ?? ''),
      type: (event) => event.type ?? '',
    },
  }
}
