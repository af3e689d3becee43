/** Finds the `quorate` command lines in a code block and checks them against the command tree, without running them. */
import { type Command, CommanderError } from 'commander'
import { parse } from 'shell-quote'
import { normalizeBooleanFlags } from '../../src/cli/boolean-flags.js'
import { programFor } from '../../src/cli/program.js'
import { command as quorate } from '../support/cluster.js'
import { must } from '../support/programs.js'
import { type Block, scriptOf } from './pages.js'

const substitution = /\$\(([^()]*)\)/g

/** Returns the arguments of every `quorate` command in the block. */
export function commandLines(block: Block): string[][] {
  // Output suggests commands too. There, two spaces start a description, and brackets mark a synopsis.
  const suggested = block.language === 'sh' ? [] : [...block.text.matchAll(/^ *(quorate [a-z](?:.*\\\n)*.*?)(?: {2}.*)?$/gm)]
  const script = [scriptOf(block), ...suggested.map(([, line = '']) => line).filter((line) => !/ [[<]\S/.test(line))].join('\n')
  const lines = script.replaceAll('\\\n', ' ').split('\n')
  return lines
    .flatMap((line) => [line.replace(substitution, 'OUTPUT'), ...[...line.matchAll(substitution)].map(([, inner = '']) => inner)])
    .filter((line) => line.includes('quorate '))
    .flatMap(simpleCommands)
    .flatMap((words) => {
      const at = words.findIndex((word) => !/^(sudo|npx|time|\w+=.*)$/.test(word))
      return words[at] === 'quorate' ? [words.slice(at + 1)] : []
    })
}

/** Splits a line at pipes, redirections and the shell's other operators. */
function simpleCommands(line: string): string[][] {
  const commands: string[][] = [[]]
  for (const entry of parse(line.replace(/ \d>/g, ' >'), (name) => `$${name}`)) {
    if (typeof entry === 'string') commands.at(-1)?.push(entry)
    else if ('pattern' in entry) commands.at(-1)?.push(entry.pattern)
    else commands.push([])
  }
  return commands
}

/** Returns the reason why `quorate` would reject these arguments, or undefined if it accepts them. */
export async function usageError(argv: readonly string[]): Promise<string | undefined> {
  const program = await programFor(argv)
  silence(program)
  let selected: Command | undefined
  program.hook('preAction', (_, command) => {
    selected = command
    throw new CommanderError(0, 'docs.parsed', 'stopped before the action')
  })
  try {
    await program.parseAsync(normalizeBooleanFlags(program, argv), { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError && error.exitCode === 0)) return (error as Error).message
  }
  // Only components accept arguments that the tree does not declare.
  return selected?.registeredArguments.length === 0 && selected.args.length > 0 ? componentError(selected) : undefined
}

function silence(command: Command): void {
  command.exitOverride().configureOutput({ writeOut() {}, writeErr() {}, outputError() {} })
  command.commands.forEach(silence)
}

const helpTexts = new Map<string, string>()

async function helpOf(component: string): Promise<string> {
  const help = helpTexts.get(component) ?? (await must(process.execPath, [quorate, component, '--help']))
  helpTexts.set(component, help)
  return help
}

/** A component parses its flags only when it starts, so this looks them up in its help, which lists the implemented ones. */
async function componentError(component: Command): Promise<string | undefined> {
  const [first] = component.args
  if (!first?.startsWith('-')) return `unknown command '${first}'`
  const help = await helpOf(component.name())
  const known = new Set(['--help', '--version', ...(help.match(/--[\w-]+/g) ?? [])])
  const unknown = component.args.flatMap((word) => /^--[^=]+/.exec(word) ?? []).find((flag) => !known.has(flag))
  return unknown && `unknown option '${unknown}'`
}
