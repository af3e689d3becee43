/** Reports the parts of its source that a copy lacks. */
import { QuorateError } from '../base/errors.js'
import { escapeLine } from '../base/terminal-text.js'
import { warning, warningLine } from '../base/warning.js'
import type { Gap } from '../copy/copy.js'
import { type Effort, failUnlessBestEffort } from './best-effort.js'

/** Throws QuorateError BadSource for the gaps that `changesResult` selects, and warns of the others. */
export function reportGaps(gaps: readonly Gap[], changesResult: (gap: Gap) => boolean, effort: Effort): void {
  const reason = { changesNoResult: 'the source itself lacks the objects, or no component of a copy acts on them' }
  for (const gap of gaps) if (!changesResult(gap)) effort.progress.done(warningLine(warning(gap.message, reason)))
  const messages = gaps.filter(changesResult).map(({ message }) => escapeLine(message))
  if (messages.length === 0) return
  const message = `the copy lacks objects of its source. ${messages.join(' ').replace(/\.$/, '')}`
  failUnlessBestEffort(effort, new QuorateError('BadSource', message, { remedy: 'Correct the source, and run the command again.' }))
}
