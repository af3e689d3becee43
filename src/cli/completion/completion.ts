import { Argument, type Command } from 'commander'
import { withExamples } from '../../component-base/help-examples.js'
import { listClusterNames } from '../../local/home/cluster-state.js'
import { localContext } from '../local/context.js'
import { candidates } from './candidates.js'
import { completionScripts, type Shell } from './scripts.js'

export function addCompletion(program: Command): void {
  const completion = program
    .command('completion')
    .description('Print a shell completion script')
    .addArgument(new Argument('<shell>', 'Shell to print the script for').choices(Object.keys(completionScripts)))
    .addHelpText(
      'after',
      '\nThe script completes commands, flags and cluster names. To load it in every\nsession, add the example for your shell to its startup file, such as ~/.bashrc.',
    )
    .action((shell: Shell) => void process.stdout.write(completionScripts[shell]))
  withExamples(completion, [
    ['source <(quorate completion bash)', 'Enable completion in the current bash session'],
    ['source <(quorate completion zsh)', 'Enable completion in the current zsh session'],
    ['quorate completion fish | source', 'Enable completion in the current fish session'],
  ])
  program
    .command('complete', { hidden: true })
    .argument('[words...]')
    .action((words: string[]) => {
      const found = candidates(program, words, () => listClusterNames(localContext().home))
      if (found.length > 0) console.log(found.join('\n'))
    })
}
