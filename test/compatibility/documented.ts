/** Selects the facts of an interface that its user docs show. Only those are promised. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readManual, root } from '../docs/pages.js'

/** The pages for contributors, and the history of the product. */
const notForUsers = /^(CONTRIBUTING|CHANGELOG)\.md$|^docs\/(ARCHITECTURE\.md|internals\/)/

/** The words with which the records describe a name. */
const notation =
  /\bVALUE\b| knows | argument \d+( is optional| repeats)?| \([a-z ]+\)(?=:)|: exit \d+$| (string|number|boolean|array|null)$/g

/** The objects whose members the record of the running SDK lists. */
const recordedObject = /^virtualClock\./

function namesIn(text: string): string[] {
  return text.match(/-{0,2}[A-Za-z_][\w-]*/g) ?? []
}

/** Returns the types of Kubernetes' kinds. The SDK's reference describes them with one rule, because they have their kinds' names. */
export function exportedKinds(): Set<string> {
  return new Set(readFileSync(join(root, 'src/sdk/kinds.ts'), 'utf8').match(/\b[A-Z]\w+(?=,| })/g))
}

/** Returns the names that the user docs show as code. */
export function documentedNames(): Set<string> {
  const pages = readManual().filter(({ path }) => !notForUsers.test(path))
  const code = pages.flatMap(({ spans, blocks }) => [...spans, ...blocks.map(({ text }) => text)])
  return new Set([...code.flatMap(namesIn), ...exportedKinds()])
}

/** Returns whether the docs show every name in a fact. The arguments of a recorded run are only examples, so they do not count. */
export function isDocumented(fact: string, documented: ReadonlySet<string>): boolean {
  const described = fact.replace(notation, ' ').replace(recordedObject, '')
  const isRun = /^quorate .*: /.test(fact)
  const names = namesIn(isRun ? (/: (.*)/.exec(described)?.[1] ?? '') : described)
  return names.every((name) => documented.has(name))
}
