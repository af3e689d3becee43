/** A command fails if its result would fall short of the request, unless the user has passed --best-effort. */
import { QuorateError } from '../base/errors.js'
import { warning, warningLine } from '../base/warning.js'
import type { Progress } from './config/options.js'

export interface Effort {
  readonly bestEffort?: true | undefined
  readonly progress: Progress
}

/** Throws the error, or only prints it with --best-effort. */
export function failUnlessBestEffort({ bestEffort, progress }: Effort, { code, message, remedy }: QuorateError): void {
  if (!bestEffort) throw new QuorateError(code, message, { remedy: `${remedy} To continue anyway, pass --best-effort.` })
  progress.done(warningLine(warning(`${message}. ${remedy}`, { chosenWith: '--best-effort' })))
}
