import type { ReportedChange } from '../findings/change.js'
import type { Examination } from '../findings/examination.js'
import type { Fallback } from '../host/host.js'
import type { Sign } from '../signs/sign.js'
import type { YoungObject } from '../signs/too-young.js'
import type { Trouble } from '../signs/troubles.js'

/** The findings of the checks, with what the run has observed besides. */
export interface ClusterExamination extends Examination {
  readonly young?: readonly YoungObject[]
  /** The symptoms that the report must account for, whatever the checks have found. */
  readonly troubles?: readonly Trouble[]
  readonly signs?: readonly Sign[]
  readonly changes?: readonly ReportedChange[]
  readonly fallback?: Fallback | undefined
}
