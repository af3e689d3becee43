/** The result of reading one description or row. */
import type { ObjectMeta } from '../../../../api/types/meta-v1.js'

/** The words that stand for names which the text does not have. A real name has no capitals. */
export const placeholders = {
  namespace: 'NAMESPACE',
  pod: 'POD',
  container: 'CONTAINER',
  image: 'IMAGE',
  node: 'NODE',
  name: 'NAME',
} as const

/** The fields of an object that a text shows. */
export interface Shown {
  readonly metadata?: ObjectMeta
  readonly spec?: object
  readonly status?: object
  /** The fields of kinds that have no spec, such as the data of a ConfigMap. */
  readonly others?: object
  /** The state, if it shows that the object does not work. It follows the object's name, as "is Pending" does. */
  readonly problem?: string | undefined
  /** It is true if the state shows that the object works. */
  readonly isWorking?: boolean
}

export interface PrintedObject extends Shown {
  readonly kind: string
  readonly name: string | undefined
  readonly namespace: string | undefined
  /** Only a description that was not cut has the fields that checks compare. */
  readonly isWhole: boolean
  readonly ageMs?: number | undefined
}

/** Returns the state of a workload with these numbers of pods. */
export function readiness(ready: number | undefined, wanted: number | undefined): Pick<Shown, 'problem' | 'isWorking'> {
  if (ready === undefined || wanted === undefined) return {}
  return ready < wanted ? { problem: `has ${ready} of ${wanted} pods ready` } : { isWorking: true }
}

/** Returns the state of an object with a phase or a status, such as a PVC. */
export function phaseState(phase: string | undefined, working: RegExp): Pick<Shown, 'problem' | 'isWorking'> {
  if (!phase) return {}
  return working.test(phase) ? { isWorking: true } : { problem: `has the status ${phase}` }
}
