/** Marks the copied objects that would change a copy only because time passes, or because it has no load. */
import { atRestAnnotation, isAtRest, specVersionOf } from '../../api/at-rest.js'
import type { UnknownObject } from '../../api/object.js'
import type { Job } from '../../api/types/batch-v1.js'
import { annotated } from './inferred.js'

const controllerOfKind = new Map([
  ['CronJob', 'cronjob-controller'],
  ['HorizontalPodAutoscaler', 'horizontal-pod-autoscaler-controller'],
  ['Job', 'ttl-after-finished-controller'],
])

export function atRest(object: UnknownObject): UnknownObject {
  const { kind = '' } = object
  const isRestless = kind === 'Job' ? (object as Job).spec?.ttlSecondsAfterFinished !== undefined : controllerOfKind.has(kind)
  return isRestless ? annotated(object, { [atRestAnnotation]: specVersionOf(object) }) : object
}

/** Returns the objects without the marks that would stop one of the named controllers. */
export function releasedTo(controllers: readonly string[], objects: readonly UnknownObject[]): UnknownObject[] {
  return objects.map((object) => {
    const isReleased = isAtRest(object) && controllers.includes(controllerOfKind.get(object.kind ?? '') ?? '')
    return isReleased ? annotated(object, { [atRestAnnotation]: '' }) : object
  })
}
