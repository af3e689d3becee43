import type { Command } from 'commander'
import { withExamples } from '../../component-base/help-examples.js'
import { openEvenIfIncomplete, removeCluster } from '../../local/clusters.js'
import { listClusterNames } from '../../local/home/cluster-state.js'
import { clusterToChange, clusterToDelete } from '../../local/implied-cluster.js'
import { existingText } from '../foreign-commands.js'
import { warnIfKubectlDiffers } from './announce-cluster.js'
import { namedCluster, withClusterArgument } from './cluster-option.js'
import { localContext } from './context.js'

export function addDown(program: Command): void {
  const command = withClusterArgument(program.command('down'))
    .description('Stop a local cluster and keep its data')
    .action(async () => {
      const given = namedCluster(command)
      const context = localContext()
      const name = given ?? clusterToChange(context)
      if (given === undefined) warnIfKubectlDiffers(context, name)
      const stopped = await openEvenIfIncomplete(context, name).down()
      console.log(
        stopped.length > 0
          ? `Stopped cluster "${name}". Run \`quorate up ${name}\` to start it again.`
          : `Cluster "${name}" is already stopped.`,
      )
    })
  withExamples(command, [
    ['quorate down', 'Stop the cluster, keeping its data, certificates and ports'],
    ['quorate down dev', 'Stop the cluster "dev"'],
  ])
}

const deleteDetails = `
Without a name, it deletes "default", or the only cluster if the last \`up\` was
for that one and no other has been deleted since. It fails if kubectl uses
another local cluster.`

export function addDelete(program: Command): void {
  const command = withClusterArgument(program.command('delete'))
    .summary('Delete a local cluster and its data')
    .description('Delete a local cluster, including its data and its kubeconfig context')
    .addHelpText('after', deleteDetails)
    .action(async () => {
      const given = namedCluster(command)
      const context = localContext()
      const name = given ?? clusterToDelete(context)
      if (given === undefined) warnIfKubectlDiffers(context, name)
      const existed = await removeCluster(context, name)
      console.log(existed ? `Deleted cluster "${name}".` : `Cluster "${name}" does not exist.`)
      const others = existed ? [] : listClusterNames(context.home)
      if (others.length > 0) console.error(existingText(others))
    })
  withExamples(command, [['quorate delete dev', 'Stop the cluster "dev" and delete it, without a confirmation prompt']])
}
