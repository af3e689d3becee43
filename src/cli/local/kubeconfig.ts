import type { Command } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { readIfPresent } from '../../base/node/files.js'
import { withExamples } from '../../component-base/help-examples.js'
import { writeContextWithLock } from '../../local/api/user-kubeconfig.js'
import { openCluster } from '../../local/clusters.js'
import { addKubeconfigUser } from '../adm/kubeconfig-user.js'
import { clusterOf, namedCluster, withClusterArgument } from './cluster-option.js'
import { localContext } from './context.js'

export function addKubeconfig(program: Command): void {
  const command = withClusterArgument(program.command('kubeconfig'))
    .description("Print a local cluster's kubeconfig, or merge it into a file")
    .option('--merge', 'Merge into $KUBECONFIG or ~/.kube/config and switch to the context')
    .option('--kubeconfig <file>', 'Merge into this file and switch to the context')
    .action(async (_argument, { merge, kubeconfig }: { merge?: true; kubeconfig?: string }) => {
      const context = localContext()
      const name = clusterOf(context, namedCluster(command))
      const cluster = await openCluster(context, name).files()
      if (merge || kubeconfig !== undefined)
        console.log(`Merged the kubeconfig into ${(await writeContextWithLock(context, cluster, kubeconfig)).entriesFile}.`)
      else process.stdout.write(readIfPresent(cluster.paths.kubeconfig) ?? '')
    })
  addKubeconfigUser(command)
  // The subcommand would ignore the flag, and sign a certificate with the CA of this host instead.
  command.hook('preSubcommand', () => {
    if (command.getOptionValue('cluster') !== undefined)
      throw new QuorateError('BadUsage', '--cluster does not apply to `quorate kubeconfig user`', {
        remedy: 'Run the command on a control plane node, without --cluster.',
      })
  })
  withExamples(command, [
    ['quorate kubeconfig > dev.conf', 'Save the kubeconfig to a separate file'],
    ['quorate kubeconfig --merge', 'Add the context to your kubeconfig and switch to it'],
  ])
}
