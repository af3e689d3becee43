/** Builds the objects that a copy lacks, but whose existence follows from its other objects. */
import { createHash } from 'node:crypto'
import { keyOf, type KubeObject, type UnknownObject } from '../../api/object.js'

/** Is "true" on an object that the source does not have. */
export const inferredAnnotation = 'quorate.dev/inferred'

/** Returns the object with the mark of an inferred one. Unless it has a UID, it gets one that is the same in every run. */
export function inferred<T extends KubeObject>(object: T): T & UnknownObject {
  const hash = createHash('sha256')
    .update(`${object.kind}/${keyOf(object)}`)
    .digest('hex')
  const uid = object.metadata.uid ?? hash.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
  return annotated({ ...object, metadata: { ...object.metadata, uid } }, { [inferredAnnotation]: 'true' }) as T & UnknownObject
}

export function isInferred({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[inferredAnnotation] === 'true'
}

/** Returns the object or pod template with additional annotations. */
export function annotated<T extends Partial<KubeObject>>(object: T, annotations: Readonly<Record<string, string>>): T {
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata?.annotations, ...annotations } } }
}
