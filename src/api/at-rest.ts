/** A copied CronJob, Job TTL or HorizontalPodAutoscaler does not react to time or load until someone edits its spec. */
import type { KubeObject } from './object.js'
import { simulationPrefix } from './well-known.js'

/** It has the `specVersionOf` the object as it was copied. */
export const atRestAnnotation = `${simulationPrefix}at-rest`

/** Returns a text that changes with the spec, and that differs for an object which is created from the same YAML. */
export function specVersionOf({ metadata: { uid, generation = 0 } }: KubeObject): string {
  return `${uid}/${generation}`
}

export function isAtRest(object: KubeObject): boolean {
  return object.metadata.annotations?.[atRestAnnotation] === specVersionOf(object)
}
