/** Marks an object that was built from the output of `kubectl describe` or `kubectl get`. The fields that this output omits are unknown. */
import type { KubeObject } from '../../api/object.js'

/** Its value is "description" for a whole description, and "fragment" for a row, events or a description that was cut. */
export const printedAnnotation = 'quorate.dev/printed'

/** Returns whether the object can lack what no description has, such as the current time or the names of a pod's ports. */
export const isPrinted = ({ metadata }: KubeObject): boolean => metadata.annotations?.[printedAnnotation] !== undefined

/** Returns whether the pod's spec can lack any field. */
export const hasUnknownSpec = ({ metadata }: KubeObject): boolean => metadata.annotations?.[printedAnnotation] === 'fragment'
