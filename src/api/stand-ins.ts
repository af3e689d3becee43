/** A copy of a cluster has no webhook servers or storage drivers. An annotation marks the objects for which Quorate stands in for them. */
import type { KubeObject } from './object.js'
import { simulationPrefix } from './well-known.js'

/**
 * It is "true" on a webhook configuration, StorageClass, CSIDriver or PV, and affects only that object's own webhooks or volumes. It is
 * "false" on a PVC that must not get a volume.
 */
export const standInAnnotation = `${simulationPrefix}stand-in`

export function hasStandIn(object: KubeObject | undefined): boolean {
  return object?.metadata.annotations?.[standInAnnotation] === 'true'
}

/** It replaces the URL of a copied webhook that runs alongside each API server, as those of managed control planes do. */
export const controlPlaneUrl = 'https://control-plane.stand-in.invalid'
