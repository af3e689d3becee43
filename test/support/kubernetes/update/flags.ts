/** Updates a component's flag table from its --help. */
import { readFileSync, writeFileSync } from 'node:fs'
import type { FlagDefinition } from '../../../../src/component-base/flags/flags.js'

const sectionLine = /^(\S.*) flags:$/
const flagLine = /^ {2}(?:-(\w), | {4})--([\w-]+)(?: (\S+))?(?: {2,}(.*))?$/

/** Returns the default that ends a flag's description. Go prints a string in quotes. */
function defaultOf(description: string): string | undefined {
  const value = /\(default ((?:(?!\(default ).)*)\)$/s.exec(description.replace(/ \(DEPRECATED: .*$/s, ''))?.[1]
  return value?.startsWith('"') ? (JSON.parse(value) as string) : value
}

export function parseHelp(help: string): FlagDefinition[] {
  const entries: { match: RegExpExecArray; section: string | undefined; lines: string[] }[] = []
  let section: string | undefined
  for (const line of help.split('\n')) {
    const heading = sectionLine.exec(line)
    const match = flagLine.exec(line)
    if (heading) section = heading[1]?.toLowerCase()
    else if (match) entries.push({ match, section, lines: [match[4] ?? ''] })
    else if (line.startsWith(' ')) entries.at(-1)?.lines.push(line.trim())
  }
  return entries.map(({ match: [, short, name = '', type = 'bool'], section, lines }) => {
    const description = lines.join(' ').trim()
    return { name, type, default: defaultOf(description), section, short, deprecated: /\bDEPRECATED\b/.test(description) || undefined }
  })
}

/** A flag that Kubernetes has removed stays in the table, because command lines that worked with an earlier release must keep working. */
export function updateFlags(file: string, help: string): void {
  const current = parseHelp(help)
  const previous = JSON.parse(readFileSync(file, 'utf8')) as FlagDefinition[]
  const names = new Set(current.map(({ name }) => name))
  const removed = previous.filter(({ name }) => !names.has(name)).map((flag) => ({ ...flag, deprecated: true }))
  writeFileSync(file, `[\n${[...current, ...removed].map((flag) => JSON.stringify(flag)).join(',\n')}\n]\n`)
}
