/** Completes the objects other than pods with the status that their warnings imply, where the text does not show it. */
import type { HorizontalPodAutoscaler } from '../../../api/types/autoscaling-v2.js'
import type { UnknownObject } from '../../../api/object.js'
import type { History } from './history.js'
import { unknownKind } from './inventory.js'
import { placeholders } from './objects/printed-object.js'

/** Returns the object with those fields. */
export function withImpliedStatus(object: UnknownObject, { warnings }: History): UnknownObject {
  const { spec, status } = object as Partial<Record<'spec' | 'status', object>>
  const reasons = warnings.map(({ reason }) => reason)
  switch (object.kind) {
    case 'PersistentVolumeClaim':
      return { ...object, status: { phase: reasons.includes('ProvisioningFailed') ? 'Pending' : 'Unknown', ...status } }
    case 'Service':
      return reasons.some((reason) => reason.includes('LoadBalancer')) ? { ...object, spec: { type: 'LoadBalancer', ...spec } } : object
    case 'DaemonSet':
      return reasons.includes('FailedCreate') ? { ...object, status: { desiredNumberScheduled: 1, ...status } } : object
    case 'HorizontalPodAutoscaler':
      return withAutoscalerStatus(object, warnings)
    default:
      return object
  }
}

function withAutoscalerStatus(object: UnknownObject, warnings: History['warnings']): UnknownObject {
  const { spec, status } = object as Partial<HorizontalPodAutoscaler>
  const { reason, message } = warnings.findLast((each) => /^FailedGet\w+Metric$/.test(each.reason)) ?? {}
  const conditions =
    status?.conditions?.length || !reason ? status?.conditions : [{ type: 'ScalingActive', status: 'False', reason, message }]
  // A description has no API version of the target, which counts as correct.
  const scaleTargetRef = { kind: unknownKind, name: placeholders.name, apiVersion: 'apps/v1', ...spec?.scaleTargetRef }
  return { ...object, spec: { scaleTargetRef }, status: { conditions } }
}
