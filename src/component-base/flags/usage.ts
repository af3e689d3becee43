/** Formats a component's --help. */
import type { FlagDefinition, FlagTable } from './flags.js'

/** A flag table with the text that --help and docs/reference/component-flags.md print around it. */
export interface DocumentedFlags extends FlagTable {
  /** The purpose of the component. The first sentence starts with a verb. */
  readonly description: string
  /** The arguments of an example command. */
  readonly example: string
  /** The URL of the Kubernetes reference page, if the flags are those of a Kubernetes component. */
  readonly reference?: string
}

/** Returns the text of --help, which lists the implemented flags by section. */
export function usage({ component, definitions, implemented, description, example, reference }: DocumentedFlags): string {
  const lines = [...wrap(description, 100), '', `Usage:\n  quorate ${component} [flags]`, '', `Example:\n  quorate ${component} ${example}`]
  const bySection = new Map<string, FlagDefinition[]>()
  for (const definition of definitions) {
    if (!implemented.has(definition.name)) continue
    const section = definition.section ?? 'general'
    bySection.set(section, [...(bySection.get(section) ?? []), definition])
  }
  for (const [section, found] of bySection)
    lines.push('', `${section[0]?.toUpperCase()}${section.slice(1)} flags:`, '', ...found.flatMap(flagLines))
  if (reference) {
    lines.push('', `For a description of each flag, see ${reference}`)
    lines.push('Kubernetes flags that are not listed here are accepted only at their default values.')
  }
  return `${lines.join('\n')}\n`
}

function flagLines({ name, type, default: standard, help = '' }: FlagDefinition): string[] {
  const flag = `      --${name} ${type === 'bool' ? '' : type}`.trimEnd() + (standard ? ` (default ${standard})` : '')
  return [flag, ...wrap(help, 88).map((line) => `            ${line}`)]
}

/** Breaks text at spaces. A word that is longer than `width` gets a line of its own. */
function wrap(text: string, width: number): string[] {
  return text.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, 'g')) ?? []
}
