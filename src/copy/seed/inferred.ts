/** Builds the objects that a copy lacks, but whose existence follows from its other objects. */
import { keyOf, type KubeObject, type UnknownObject } from '../../api/object.js'
import { sha256 } from '../../pki/digest.js'

/** Is "true" on an object that the source does not have. */
export const inferredAnnotation = 'quorate.dev/inferred'

/** Returns the object with the mark of an inferred one. Unless it has a UID, it gets one that is the same in every run. */
export function inferred<T extends KubeObject>(object: T): T & UnknownObject {
  const uid = object.metadata.uid ?? stableUid(object)
  return annotated({ ...object, metadata: { ...object.metadata, uid } }, { [inferredAnnotation]: 'true' }) as T & UnknownObject
}

/** Returns a UID that depends only on the object's kind, namespace and name. */
export function stableUid(object: KubeObject): string {
  return sha256(`${object.kind}/${keyOf(object)}`).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
}

export function isInferred({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[inferredAnnotation] === 'true'
}

/** Returns the object or pod template with additional annotations. */
export function annotated<T extends Partial<KubeObject>>(object: T, annotations: Readonly<Record<string, string>>): T {
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata?.annotations, ...annotations } } }
}
