/** Builds the `remedy` of `-o json`, which has all the advice for a cause in one line. */
import { changeText } from './changes/change.js'
import type { Finding } from './check.js'
import { aimedAt, type KubectlTarget } from './kubectl.js'

const inspection = /^kubectl (?:describe|get|logs) |\b(?:etcd members|member list)\b/
const takesBackup = (command: string): boolean => command.includes('"$(mktemp ')

/**
 * Returns the commands that can run without a pause, and the last resort. That starts with the first command that follows an inspection
 * and needs a backup.
 */
function splitAtLastResort(commands: readonly string[]): readonly [safe: readonly string[], lastResort: readonly string[]] {
  const inspected = commands.findIndex((command) => inspection.test(command) && !takesBackup(command))
  const start = inspected < 0 ? -1 : commands.findIndex((command, at) => at > inspected && takesBackup(command))
  return start < 0 ? [commands, []] : [commands.slice(0, start), commands.slice(start)]
}

/** Returns the line. Scripts can run all that follows "Run:", so a last resort comes before it, in a sentence of its own. */
export function remedyLine(
  { remedy, changes = [], rollback = [], commands = [] }: Pick<Finding, 'remedy' | 'changes' | 'rollback' | 'commands'>,
  target: KubectlTarget,
): string {
  const chained = (list: readonly string[]) => list.map((command) => aimedAt(target, command)).join(' && ')
  const [undo, lastUndo] = splitAtLastResort(rollback).map(chained)
  const [run, lastResort] = splitAtLastResort(commands).map(chained)
  return [
    remedy,
    changes[0] && `Before the failure, ${changeText(changes[0])}.`,
    undo && `To undo that, run \`${undo}\`.`,
    lastUndo && `Check its output, and only then run \`${lastUndo}\`.`,
    lastResort && `The last resort is \`${lastResort}\`, but inspect first.`,
    run && `Run: ${run}`,
  ]
    .filter(Boolean)
    .join(' ')
}
