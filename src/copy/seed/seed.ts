/** Turns a copy into the first contents of a simulated cluster. */
import type { UnknownObject } from '../../api/object.js'
import { kwokNodeAnnotation } from '../../api/well-known.js'
import type { ClusterCopy, Gap } from '../copy.js'

/** A Seed is plain data, so it can be passed to another thread. */
export interface Seed {
  /** The objects that are written to the store before the first API server starts. */
  readonly objects: readonly UnknownObject[]
  /** The objects that are applied once the cluster runs. */
  readonly manifests: readonly UnknownObject[]
  readonly gaps: readonly Gap[]
}

export function seedOf({ objects, manifests, gaps }: ClusterCopy): Seed {
  return { objects: objects.map(simulated), manifests: manifests.map(simulated), gaps }
}

function simulated(object: UnknownObject): UnknownObject {
  if (object.kind !== 'Node') return object
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [kwokNodeAnnotation]: 'fake' } } }
}
