/** The marks that keep a copy from reacting to the time that it missed, and to the load that it lacks. */
import type { KubeObject } from './object.js'
import { simulationPrefix } from './well-known.js'

/** It has the time at which the copy of a CronJob started. The runs before that time belong to the source. */
export const copiedAtAnnotation = `${simulationPrefix}copied-at`

/** It has the `specVersionOf` a HorizontalPodAutoscaler as it was copied. */
export const atRestAnnotation = `${simulationPrefix}at-rest`

/** Returns a text that changes with the spec, and that differs for an object which is created from the same YAML. */
export function specVersionOf({ metadata: { uid, generation = 0 } }: KubeObject): string {
  return `${uid}/${generation}`
}

/** Returns whether the autoscaler is a copied one whose spec has not changed. */
export function isAtRest(object: KubeObject): boolean {
  return object.metadata.annotations?.[atRestAnnotation] === specVersionOf(object)
}

/** Returns whether the autoscaler is a copied one, even if its spec has changed. */
export function isCopied({ metadata: { uid, annotations } }: KubeObject): boolean {
  return annotations?.[atRestAnnotation]?.startsWith(`${uid}/`) ?? false
}
