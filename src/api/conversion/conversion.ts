/** Converts the kinds that are served in two versions and stored in one. */
import type { GroupVersionResource, UnknownObject } from '../object.js'
import { eventFromCore, eventToCore } from './event.js'
import { autoscalerFromV2, autoscalerToV2 } from './horizontal-pod-autoscaler.js'

export interface Conversion {
  toStored(object: UnknownObject): UnknownObject
  fromStored(object: UnknownObject): UnknownObject
}

interface View extends Conversion {
  readonly stored: GroupVersionResource
}

const views: Readonly<Record<string, View>> = {
  'events.k8s.io/v1/events': { stored: { group: '', version: 'v1', resource: 'events' }, toStored: eventToCore, fromStored: eventFromCore },
  'autoscaling/v1/horizontalpodautoscalers': {
    stored: { group: 'autoscaling', version: 'v2', resource: 'horizontalpodautoscalers' },
    toStored: autoscalerToV2,
    fromStored: autoscalerFromV2,
  },
}

/** Returns the storage version of a resource, which is nearly always the served version. */
export function storedVersionOf(of: GroupVersionResource): GroupVersionResource {
  return views[`${of.group}/${of.version}/${of.resource}`]?.stored ?? of
}

/** Returns undefined if no conversion is needed. Both conversion functions may modify their argument. */
export function conversionOf(of: GroupVersionResource, stored: GroupVersionResource): Conversion | undefined {
  if (of.group === stored.group && of.version === stored.version) return undefined
  return views[`${of.group}/${of.version}/${of.resource}`]
}
