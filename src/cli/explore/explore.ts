import { type Command, Option } from 'commander'
import { withExamples } from '../../component-base/help-examples.js'
import { outputOption } from '../local/output.js'
import { duration } from '../local/values.js'
import type { ExploreFlags } from './run.js'

const details = `
Each run gets a new cluster in this process. The operator finds its kubeconfig
file in $KUBECONFIG and in ~/.kube/config. In its arguments, {kubeconfig} is
replaced by the path of that file.

Exit codes: 0 if every plan passed, 1 if a plan failed or no fault could be
injected, 2 for invalid usage.`

export function addExplore(program: Command): void {
  const command = program
    .command('explore')
    .description('Crash an operator after each of its writes, and report the faults that it does not recover from')
    .argument('<scenario>', 'File with the steps to run, or a plan to replay')
    .argument('<command...>', 'Command that runs the operator, after --')
    .addOption(
      new Option('--quiet <duration>', 'Time without requests after which a step is over').argParser(duration).default(500, '500ms'),
    )
    .addOption(
      new Option('--patience <duration>', 'Time that the operator has to recover from a fault').argParser(duration).default(10_000, '10s'),
    )
    .option('--all', 'Try all plans instead of stopping at the first one that fails')
    .option('--plan <file>', 'File in which to save the smallest failing plan', 'explore-plan.yaml')
    .addOption(outputOption())
    .addHelpText('after', details)
    .action(async (scenario: string, operator: string[], flags: ExploreFlags) => {
      // Other commands do not pay for initializing the test cluster's modules.
      const { runExplore } = await import('./run.js')
      await runExplore(scenario, operator, flags, command.getOptionValueSource('plan') === 'default')
    })
  withExamples(command, [
    ['quorate explore scenario.yaml -- ./bin/manager', 'Explore an operator'],
    ['quorate explore explore-plan.yaml -- ./bin/manager', 'Replay the plan that failed'],
    ['quorate explore --all scenario.yaml -- node operator.js', 'Find all failing plans'],
  ])
}
