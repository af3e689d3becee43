import { type Command, Option } from 'commander'
import { shellWord } from '../../base/shell-word.js'
import { writeEnvtestAssets } from '../../local/envtest-assets.js'
import { withExamples } from './cluster-option.js'
import { localContext } from './context.js'

export function addEnvtest(program: Command): void {
  const command = program
    .command('envtest')
    .description("print the directory of this package's kube-apiserver and etcd for controller-runtime's envtest (KUBEBUILDER_ASSETS)")
    .addOption(
      new Option('-p, --print <what>', 'path: the directory; env: a line for the shell, as setup-envtest has them')
        .choices(['path', 'env'])
        .default('path'),
    )
    .action(({ print }: { print: 'path' | 'env' }) => {
      const dir = writeEnvtestAssets(localContext())
      process.stdout.write(print === 'env' ? `export KUBEBUILDER_ASSETS=${shellWord(dir)}\n` : `${dir}\n`)
    })
  withExamples(command, [
    ['KUBEBUILDER_ASSETS="$(quorate envtest)" go test ./...', 'the tests of an operator on this package'],
    ['eval "$(quorate envtest -p env)"', 'the same for all tests of this shell'],
  ])
}
