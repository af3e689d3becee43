/** Lays out help for a terminal of 80 columns. `quorate --help` is an overview of about one screen, and help topics hold the rest. */
import { type Command, Help, type HelpConfiguration } from 'commander'
import { wrapText } from '../base/wrap-text.js'
import { helpWidth } from '../component-base/help-examples.js'
import { componentsHeading, mainHeading } from './help-headings.js'

const termWidthMax = 28

/** Commander stops wrapping a whole list if one term is wide. Here, the description of such a term starts on the next line instead. */
export const commandLayout: HelpConfiguration = {
  subcommandTerm: (command) => [command.name(), ...command.aliases()].join(', '),
  formatItem(term, termWidth, description, helper) {
    const format = (text: string) => Help.prototype.formatItem.call(helper, text, Math.min(termWidth, termWidthMax), description, helper)
    return term.length > termWidthMax && description ? `  ${term}\n${format('')}` : format(term)
  },
}

/** Returns the text of `quorate --help`, which describes the main commands and only names the others. */
export function overview(program: Command): string {
  const others = headingsOf(program).filter((heading) => heading !== mainHeading && heading !== componentsHeading)
  const names = (heading: string) => commandsIn(program, heading).map((command) => command.name())
  return [
    `Usage: quorate ${program.usage()}`,
    '',
    ...wrapText(program.description(), helpWidth),
    clusterKinds(),
    'Modify them with flags such as --workers, --etcd and --kubernetes-version.',
    '',
    groupText(program, mainHeading),
    '',
    'More commands:',
    twoColumns(others.map((heading) => [heading, names(heading).join(', ')])),
    '',
    'Help:',
    twoColumns([
      ['quorate COMMAND --help', 'Show the flags and examples of a command'],
      ['quorate help commands', 'Describe all of the commands above'],
      ['quorate help components', 'List the components, such as kube-apiserver'],
      ['quorate --version', 'Print the Quorate version'],
    ]),
    '',
  ].join('\n')
}

/** Returns the table of the three kinds of cluster, which is the first choice that a user makes. */
export function clusterKinds(): string {
  return twoColumns([
    ['quorate up', 'Simulated: for speed or scale; pods run no code'],
    ['quorate up --driver docker', 'In containers: a lab with real pods and hosts'],
    ['quorate up --from CONTEXT', "A copy of yours: your cluster's objects, simulated"],
  ])
}

/** Returns the text of `quorate help TOPIC`, or undefined if there is no such topic. */
export function topicText(program: Command, topic: string): string | undefined {
  if (topic === 'components')
    return `${groupText(program, componentsHeading)}\n\n"quorate etcd" runs the embedded store. For flags, run "quorate NAME --help".`
  if (topic !== 'commands') return undefined
  const headings = headingsOf(program).filter((heading) => heading !== componentsHeading)
  return headings.map((heading) => groupText(program, heading)).join('\n\n')
}

/** Returns an indented list of terms with their wrapped descriptions. */
export function twoColumns(rows: readonly (readonly [term: string, description: string])[]): string {
  const help = new Help()
  const termWidth = Math.max(...rows.map(([term]) => term.length))
  return rows.map(([term, description]) => help.formatItem(term, termWidth, description, help)).join('\n')
}

function groupText(program: Command, heading: string): string {
  return `${heading}\n${twoColumns(commandsIn(program, heading).map((command) => [command.name(), command.summary() || command.description()]))}`
}

function headingsOf(program: Command): string[] {
  return [...new Set(program.commands.map((command) => command.helpGroup()))]
}

function commandsIn(program: Command, heading: string): Command[] {
  return new Help().visibleCommands(program).filter((command) => command.helpGroup() === heading)
}
