/** Marks the copied autoscalers, which would otherwise scale their targets down because a copy has no load. */
import { atRestAnnotation, isAtRest, specVersionOf } from '../../api/at-rest.js'
import type { UnknownObject } from '../../api/object.js'
import { annotated } from './inferred.js'

export function atRest(object: UnknownObject): UnknownObject {
  return object.kind === 'HorizontalPodAutoscaler' ? annotated(object, { [atRestAnnotation]: specVersionOf(object) }) : object
}

/** Returns the objects without their marks if the autoscalers' controller is among the named ones. */
export function releasedTo(controllers: readonly string[], objects: readonly UnknownObject[]): readonly UnknownObject[] {
  if (!controllers.includes('horizontal-pod-autoscaler-controller')) return objects
  return objects.map((object) => (isAtRest(object) ? annotated(object, { [atRestAnnotation]: '' }) : object))
}
