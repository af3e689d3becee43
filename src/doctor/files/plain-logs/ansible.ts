/** Restores the output of a command that Ansible, and thus Kubespray, reports as one line of JSON. */
import { jsonIn } from '../../objects/parsing.js'

const failedTask = /^\s*(?:fatal|failed): \[[^\]]+\].{0,300}? => \{/

/** A paste can end inside the JSON, so this reads one string without parsing the whole. */
function fieldOf(line: string, name: string): string {
  const escaped = new RegExp(String.raw`"${name}": "((?:[^"\\]|\\["\\/bfnrt]|\\u[\da-f]{4})*)`).exec(line)?.[1] ?? ''
  const text = jsonIn(`"${escaped}"`)
  return typeof text === 'string' ? text : ''
}

/** Returns the lines that the command of a failed task has printed. Any other line stays as it is. */
export function taskOutput(line: string): readonly string[] {
  const errors = failedTask.test(line) && fieldOf(line, 'stderr')
  return errors ? `${fieldOf(line, 'stdout')}\n${errors}`.split(/\r?\n/) : [line]
}
