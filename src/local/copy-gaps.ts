/** Reports the parts of its source that a copy lacks. */
import { QuorateError } from '../base/errors.js'
import { escapeLine } from '../base/terminal-text.js'
import { warningLine } from '../base/warning.js'
import type { Gap } from '../copy/copy.js'
import { omissionMessages, sortGaps } from '../copy/sort-gaps.js'
import { type Effort, failUnlessBestEffort } from './best-effort.js'

/** Throws QuorateError BadSource for the gaps that are omissions of a cluster, and warns of the others. */
export function reportGaps(gaps: readonly Gap[], effort: Effort): void {
  const sorted = sortGaps(gaps, ['cluster'])
  for (const warning of sorted.warnings) effort.progress.done(warningLine(warning))
  const messages = omissionMessages(sorted).map(escapeLine)
  if (messages.length === 0) return
  const message = `the copy lacks objects of its source. ${messages.join(' ').replace(/\.$/, '')}`
  failUnlessBestEffort(effort, new QuorateError('BadSource', message, { remedy: 'Correct the source, and run the command again.' }))
}
