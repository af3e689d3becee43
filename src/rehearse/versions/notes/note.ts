/** An upgrade note of Kubernetes, and the result of checking it. */
import type { Node } from '../../../api/types/core-v1.js'
import type { CheckedNote, VersionFinding } from '../../../availability/version-check.js'
import type { Target } from '../target.js'
import type { Evidence } from './evidence.js'

export interface Note extends Pick<CheckedNote, 'pullRequests' | 'summary' | 'command' | 'runOn'> {
  /** Set for a change that arrived in a patch release. */
  readonly patch?: number
  /** The upgrade of this part brings the change. */
  readonly of: 'nodes' | 'control plane'
  readonly check: Check
}

export type Check = (upgrade: Upgrade) => Outcome

export interface Upgrade extends Evidence {
  readonly target: Target
  /** The selected nodes that do not have the change yet. A chart has none. */
  readonly nodes: readonly Node[]
}

export type Outcome = Settled | Findings

interface Settled {
  readonly status: 'passed' | 'not-applicable'
  readonly reason: string
}

interface Findings {
  /** These need evidence that the upgrade fails, or that it leaves the supported path. */
  readonly incompatibilities?: readonly Finding[]
  readonly warnings?: readonly Finding[]
  /** Whether the note's command has to check a part that the source does not show. */
  readonly isUnchecked?: boolean
}

export type Finding = Omit<VersionFinding, 'check'>

export const unchecked: Outcome = { isUnchecked: true }

export function passed(reason: string): Outcome {
  return { status: 'passed', reason }
}

export function notApplicable(reason: string): Outcome {
  return { status: 'not-applicable', reason }
}

/** Returns the name of a note in a baseline and in a JUnit report. */
export function noteSubject({ pullRequests, version }: CheckedNote): string {
  return `upgrade note ${pullRequests.join(', ')} (${version})`
}
