import { escapeLine } from '../../base/terminal-text.js'
import type { IgnoredField } from '../../local/config/kind/review.js'

/** Prints a warning for each field, flag or variable that has no effect. */
export function warnIgnored(fields: readonly IgnoredField[]): void {
  for (const { field, reason } of fields) console.error(escapeLine(`Warning: ${field} is not honored: ${reason.replace(/\.$/, '')}.`))
}
