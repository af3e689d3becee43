import type { KubeObject } from './object.js'
import { defaultStorageClassAnnotations } from './well-known.js'

/** Returns the most recently created object, so that a new object can supersede an existing one. Ties go to the first by name. */
export function newest<T extends KubeObject>(objects: readonly T[]): T | undefined {
  const created = (object: T) => object.metadata.creationTimestamp ?? ''
  const name = (object: T) => object.metadata.name ?? ''
  return objects.reduce<T | undefined>((best, object) => {
    if (!best || created(object) > created(best)) return object
    return created(object) === created(best) && name(object) < name(best) ? object : best
  }, undefined)
}

/** Returns the newest object that is annotated as the default (KEP-3333). */
export function newestDefault<T extends KubeObject>(objects: readonly T[], annotations: readonly string[]): T | undefined {
  return newest(objects.filter((object) => isDefault(object, annotations)))
}

export function isDefaultStorageClass(storageClass: KubeObject): boolean {
  return isDefault(storageClass, defaultStorageClassAnnotations)
}

function isDefault({ metadata }: KubeObject, annotations: readonly string[]): boolean {
  return annotations.some((annotation) => metadata.annotations?.[annotation] === 'true')
}
