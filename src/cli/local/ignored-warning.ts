/** Decides whether a command can continue without the fields, flags and variables that have no effect, and prints their warnings. */
import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import { type WarningReason, warning, warningLine } from '../../base/warning.js'
import { changesResult } from '../../component-base/ignored/ignored-settings.js'
import type { IgnoredField } from '../../local/config/kind/review.js'

/** An ignored field that needs only a warning. */
export interface ToleratedField extends IgnoredField {
  readonly impact: WarningReason
}

export interface ToleranceFlags {
  readonly bestEffort?: true
  readonly permissive?: true
}

/** Throws QuorateError NotSupported for the fields whose absence changes a result, unless the user has allowed that. */
export function tolerate(fields: readonly IgnoredField[], flags: ToleranceFlags, nextStep = 'Change or remove them.'): ToleratedField[] {
  const chosenWith = flags.bestEffort ? '--best-effort' : flags.permissive && '--permissive'
  const tolerated: ToleratedField[] = []
  const errors: string[] = []
  for (const each of fields) {
    if (each.impact !== changesResult) tolerated.push({ ...each, impact: each.impact })
    else if (chosenWith) tolerated.push({ ...each, impact: { chosenWith } })
    else errors.push(escapeLine(`${each.field}: ${each.reason.replace(/\.$/, '')}.`))
  }
  if (errors.length === 0) return tolerated
  throw new QuorateError('NotSupported', `cannot honor these settings, which can change a test's result:\n  ${errors.join('\n  ')}`, {
    remedy: `${nextStep} To continue without them, pass --best-effort, or set QUORATE_KIND_BEST_EFFORT=true for quorate-kind.`,
  })
}

/** Prints a warning for each field, flag or variable that has no effect. */
export function warnIgnored(fields: readonly ToleratedField[]): void {
  for (const { field, reason, impact } of fields)
    console.error(warningLine(warning(`${field} is not honored: ${reason.replace(/\.$/, '')}.`, impact)))
}
