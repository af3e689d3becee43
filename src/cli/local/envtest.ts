import { type Command, Option } from 'commander'
import { shellWord } from '../../base/shell-word.js'
import { writeEnvtestAssets } from '../../local/envtest-assets.js'
import { withExamples } from './cluster-option.js'
import { localContext } from './context.js'

export function addEnvtest(program: Command): void {
  const command = program
    .command('envtest')
    .description("Print the KUBEBUILDER_ASSETS directory for controller-runtime's envtest")
    .addOption(
      new Option('-p, --print <what>', 'Output format, as in setup-envtest: the directory, or a shell command that exports it')
        .choices(['path', 'env'])
        .default('path'),
    )
    .addHelpText('after', "\nThe directory contains kube-apiserver and etcd executables that run Quorate's\nAPI server and embedded store.")
    .action(({ print }: { print: 'path' | 'env' }) => {
      const dir = writeEnvtestAssets(localContext())
      process.stdout.write(print === 'env' ? `export KUBEBUILDER_ASSETS=${shellWord(dir)}\n` : `${dir}\n`)
    })
  withExamples(command, [
    ['KUBEBUILDER_ASSETS="$(quorate envtest)" go test ./...', "Run an operator's tests against Quorate"],
    ['eval "$(quorate envtest -p env)"', 'Set KUBEBUILDER_ASSETS for the current shell session'],
  ])
}
