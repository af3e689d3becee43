import type { Advice } from '../../check.js'
import type { Subject } from '../../subject.js'

export interface CrashCause extends Partial<Advice> {
  /** The phrase that follows the container's name, such as "fails with exit code 1". */
  readonly says: string
  /** The details from this pod. They can differ between pods with the same problem. */
  readonly why?: string | undefined
  /** Defaults to the objects that errors in the container's log refer to. */
  readonly because?: readonly Subject[]
}
