/** Formats a component's --help. */
import { wrapText } from '../../base/wrap-text.js'
import { exampleText, helpWidth } from '../help-examples.js'
import type { FlagDefinition, FlagTable } from './flags.js'

/** A flag table with the text that --help and docs/reference/component-flags.md print around it. */
export interface DocumentedFlags extends FlagTable {
  /** The purpose of the component. The first sentence starts with a verb. */
  readonly description: string
  /** The arguments of an example command. */
  readonly example: string
  /** The URL of the Kubernetes reference page, if the flags are those of a Kubernetes component. */
  readonly reference?: string
  /** Text that follows a flag on the same line, however long, so that grep prints it. The keys are flag names. */
  readonly inlineHelp?: Readonly<Record<string, string>>
}

/** Returns the text of --help, which lists the implemented flags by section. */
export function usage({ component, definitions, implemented, description, example, reference, inlineHelp = {} }: DocumentedFlags): string {
  const lines = [
    ...wrapText(description, helpWidth),
    '',
    `Usage:\n  quorate ${component} [flags]`,
    '',
    'Example:',
    exampleText(`quorate ${component} ${example}`),
  ]
  const bySection = new Map<string, FlagDefinition[]>()
  for (const definition of definitions) {
    if (!implemented.has(definition.name)) continue
    const section = definition.section ?? 'general'
    bySection.set(section, [...(bySection.get(section) ?? []), definition])
  }
  for (const [section, found] of bySection)
    lines.push(
      '',
      `${section[0]?.toUpperCase()}${section.slice(1)} flags:`,
      '',
      ...found.flatMap((flag) => flagLines(flag, inlineHelp[flag.name])),
    )
  if (reference) {
    lines.push('', 'For a description of each flag, see', reference)
    lines.push('Other Kubernetes flags are accepted if they change no result.')
  }
  return `${lines.join('\n')}\n`
}

function flagLines({ name, type, default: standard, help = '' }: FlagDefinition, inline: string | undefined): string[] {
  const indent = ' '.repeat(12)
  const flag = `      --${name} ${type === 'bool' ? '' : type}`.trimEnd()
  const note = standard ? `(default ${standard})` : ''
  const oneLine = `${flag} ${note}`.trimEnd()
  if (inline !== undefined) return [`${oneLine}   ${inline}`]
  return [...(oneLine.length <= helpWidth ? [oneLine] : [flag, ...wrapText(note, helpWidth, indent)]), ...wrapText(help, helpWidth, indent)]
}
