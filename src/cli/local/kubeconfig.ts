import type { Command } from 'commander'
import { readIfPresent } from '../../base/node/files.js'
import { withExamples } from '../../component-base/help-examples.js'
import { writeContextWithLock } from '../../local/api/user-kubeconfig.js'
import { openCluster } from '../../local/clusters.js'
import { addKubeconfigUser } from '../adm/kubeconfig-user.js'
import { clusterArgument, clusterOf } from './cluster-option.js'
import { localContext } from './context.js'

export function addKubeconfig(program: Command): void {
  const command = program
    .command('kubeconfig')
    .description("Print a local cluster's kubeconfig, or merge it into a file")
    .addArgument(clusterArgument())
    .option('--merge', 'Merge into $KUBECONFIG or ~/.kube/config and switch to the context')
    .option('--kubeconfig <file>', 'Merge into this file and switch to the context')
    .action(async (given: string | undefined, { merge, kubeconfig }: { merge?: true; kubeconfig?: string }) => {
      const context = localContext()
      const name = clusterOf(context, given)
      const cluster = await openCluster(context, name).files()
      if (merge || kubeconfig !== undefined)
        console.log(`Merged the kubeconfig into ${(await writeContextWithLock(context, cluster, kubeconfig)).entriesFile}.`)
      else process.stdout.write(readIfPresent(cluster.paths.kubeconfig) ?? '')
    })
  addKubeconfigUser(command)
  withExamples(command, [
    ['quorate kubeconfig > dev.conf', 'Save the kubeconfig to a separate file'],
    ['quorate kubeconfig --merge', 'Add the context to your kubeconfig and switch to it'],
  ])
}
