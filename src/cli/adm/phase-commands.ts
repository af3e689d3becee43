/** Adds `COMMAND phase NAME [SUBPHASE]`, which runs a single phase as in kubeadm. */
import type { Command } from 'commander'
import type { Phase, PhaseContext } from '../../adm/phases/phase.js'
import { twoColumns } from '../help-layout.js'

export interface PhaseCommands<F> {
  /** Adds the flags of the parent command. */
  withFlags(command: Command): Command
  /** Runs a phase. `words` holds the arguments after its name. */
  run(path: string, words: readonly string[], flags: F): Promise<void>
}

export function addPhases<C extends PhaseContext, F>(
  command: Command,
  phases: readonly Phase<C>[],
  { withFlags, run }: PhaseCommands<F>,
): void {
  const parent = command.command('phase').description('Run a single phase instead of the whole command')
  for (const { name, description, phases: inner = [] } of phases) {
    const parts = inner.map((each) => each.name)
    const each = withFlags(parent.command(name).description(description))
    if (parts.length > 0) each.addHelpText('after', () => `\nSubphases:\n${twoColumns(inner.map((part) => [part.name, part.description]))}`)
    each
      .argument('[args...]', parts.length > 0 ? `Subphase to run: ${['all', ...parts].join(', ')} (default: all)` : '')
      .action((words: string[], flags: F) => {
        const [part = '', ...rest] = words
        if (parts.includes(part)) return run(`${name}/${part}`, rest, flags)
        return run(name, part === 'all' ? rest : words, flags)
      })
  }
}
