/** Updates a component's flag table from its --help. */
import { writeFileSync } from 'node:fs'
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

export function updateFlags(file: string, help: string): void {
  const lines = parseHelp(help).map((flag) => JSON.stringify(flag))
  writeFileSync(file, `[\n${lines.join(',\n')}\n]\n`)
}
