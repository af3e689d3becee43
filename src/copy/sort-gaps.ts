/** Decides which gaps are errors and which are warnings, for `rehearse`, `up --from` and the SDK alike. */
import { type Warning, warning } from '../base/warning.js'
import type { Gap, OmittedPart, Use } from './copy.js'

export interface SortedGaps {
  readonly omissions: readonly (Pick<OmittedPart, 'subject' | 'namespace'> & Pick<Gap, 'message'>)[]
  readonly warnings: readonly Warning[]
}

export function sortGaps(gaps: readonly Gap[], uses: readonly Use[]): SortedGaps {
  const applies = ({ limit }: OmittedPart): boolean => limit?.uses.some((use) => uses.includes(use)) ?? true
  const omissions = gaps.flatMap(({ omitted = [], message }) =>
    omitted.filter(applies).map(({ limit: _, ...part }) => ({ ...part, message })),
  )
  const warnings = gaps.flatMap(({ omitted = [], reason = omitted[0]?.limit?.otherwise, message }) =>
    reason && !omitted.some(applies) ? [warning(message, reason)] : [],
  )
  return { omissions, warnings }
}

/** Returns the message of each gap that has an omission, once. */
export function omissionMessages({ omissions }: Pick<SortedGaps, 'omissions'>): string[] {
  return [...new Set(omissions.map(({ message }) => message))]
}
