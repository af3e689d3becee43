/** Quotes the error with which a component has exited. */
import { withoutFraming } from '../../logs/log-framing.js'
import { errorLine } from '../../logs/log-lines.js'
import { bounded } from '../../logs/facts.js'
import { levelOf } from '../../logs/kinds.js'
import { clipped } from '../../objects/text.js'
import { isFatal } from '../../logs/milestones.js'

/** Returns the error that ended a run, without the logger's prefixes, or else the last complaint. */
export function decisiveLine(log: readonly string[]): string | undefined {
  const last = log.findLast(isFatal)
  if (!last) return errorLine(log.filter((line) => !/info|warning/.test(levelOf(bounded(line)) ?? '')))
  return clipped(withoutExitPrefix(last))
}

/** Returns the message of a line without the words that say only that the program exits. */
export const withoutExitPrefix = (line: string): string =>
  withoutFraming(line).replace(/^(?:quorate|containerd|Error|command failed): /, '')
