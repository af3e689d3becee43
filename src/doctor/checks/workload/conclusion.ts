import type { Advice } from '../../check.js'
import type { Subject } from '../../subject.js'

/** A problem and its fix. `why` completes a sentence such as "Deployment shop/web cannot be scheduled: ". */
export interface Conclusion extends Advice {
  readonly why: string
  readonly because?: readonly Subject[]
}
