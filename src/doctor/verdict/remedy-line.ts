/** Builds the `remedy` of `-o json`, which has all the advice for a cause in one line. */
import { changeText } from '../findings/change.js'
import type { Found } from '../findings/check.js'
import { aimedAt, type Command, type KubectlTarget } from '../objects/kubectl.js'

/** Returns the line. Scripts can run all that follows "Run:", so a last resort comes before it, in a sentence of its own. */
export function remedyLine(
  { remedy, changes = [], rollback = [], commands = [] }: Pick<Found, 'remedy' | 'changes' | 'rollback' | 'commands'>,
  target: KubectlTarget,
): string {
  const chained = (list: readonly Command[]): string => list.map((command) => aimedAt(target, command)).join(' && ')
  const pause = commands.findIndex((command) => typeof command !== 'string')
  const safe = pause < 0 ? commands : commands.slice(0, pause)
  const [undo, run, lastResort] = [rollback, safe, commands.slice(safe.length)].map(chained)
  return [
    remedy,
    changes[0] && `Before the failure, ${changeText(changes[0])}.`,
    undo && `To undo that, run \`${undo}\`.`,
    lastResort && `The last resort is \`${lastResort}\`, but inspect first.`,
    run && `Run: ${run}`,
  ]
    .filter(Boolean)
    .join(' ')
}
