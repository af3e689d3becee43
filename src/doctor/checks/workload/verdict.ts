import type { Subject } from '../../subject.js'

/** Why a pod has no node: goes on after "Deployment shop/web cannot be scheduled: ". */
export interface Verdict {
  readonly why: string
  readonly remedy: string
  readonly because?: readonly Subject[]
}
