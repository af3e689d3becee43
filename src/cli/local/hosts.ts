/** The commands that only a lab has. */
import type { Command } from 'commander'
import { withExamples } from '../../component-base/help-examples.js'
import { hostsRequired } from '../../local/capabilities.js'
import { openCluster } from '../../local/clusters.js'
import { commandOn } from '../../local/context.js'
import { clusterToChange } from '../../local/implied-cluster.js'
import { announceCluster, warnIfKubectlDiffers } from './announce-cluster.js'
import { clusterOption } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'
import { runShell } from './shell.js'

interface Flags {
  readonly cluster?: string
  readonly output?: 'json'
}

export function addPartitions(program: Command): void {
  addPartition(program)
  addHeal(program)
}

const sshDetails = `
The node needs no SSH server. A command that is one word runs in a shell on the
node. A command of several words runs as it is, without a shell. The exit code
is the command's.`

export function addSsh(program: Command): void {
  const command = program
    .command('ssh')
    .description('Open a root shell on a node of a lab')
    .argument('<node>', 'Name of the node')
    .argument('[command...]', 'Command to run instead of a shell, after --')
    .addOption(clusterOption())
    .addHelpText('after', sshDetails)
    .action(async (node: string, words: string[], { cluster }: Flags) => {
      const context = localContext()
      const name = cluster ?? clusterToChange(context)
      // Both output streams belong to the node's command, so only a likely mistake adds a line.
      if (cluster === undefined) warnIfKubectlDiffers(context, name)
      const local = openCluster(context, name)
      if (!local.capabilities.hosts) throw hostsRequired(local.name, 'ssh')
      process.exitCode = await runShell(local.node(node), words)
    })
  withExamples(command, [
    ['quorate ssh cp-1', 'Open a shell on cp-1'],
    ['quorate ssh worker-1 -c lab -- journalctl -u kubelet', 'Run one command on a node of the cluster "lab"'],
    ["quorate ssh cp-1 -- 'ss -plant | grep etcd'", 'Run a pipeline on the node'],
  ])
}

function addPartition(program: Command): void {
  const command = program
    .command('partition')
    .description('Isolate nodes from the network of a lab')
    .argument('<node...>', 'Nodes to isolate. They still reach each other, and `quorate ssh` still works')
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async (given: string[], { cluster, output }: Flags) => {
      const context = localContext()
      const name = announceCluster(context, { cluster, output })
      const nodes = [...new Set(given)]
      await openCluster(context, name).partition(nodes)
      const text = `Isolated ${nodes.join(', ')}. Run \`${commandOn(name, 'heal')}\` to repair the network.`
      console.log(output === 'json' ? JSON.stringify({ cluster: name, partitioned: nodes }) : text)
    })
  withExamples(command, [
    ['quorate partition cp-1', 'Cut cp-1 off from all other nodes'],
    ['quorate partition cp-3 worker-2 -c lab', 'Split the cluster "lab" in two'],
  ])
}

function addHeal(program: Command): void {
  const command = program
    .command('heal')
    .description('Undo all network partitions of a lab')
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async ({ cluster, output }: Flags) => {
      const context = localContext()
      const name = announceCluster(context, { cluster, output })
      const healed = await openCluster(context, name).heal()
      const text = healed.length > 0 ? `Reconnected ${healed.join(', ')}.` : 'No node is partitioned.'
      console.log(output === 'json' ? JSON.stringify({ cluster: name, healed }) : text)
    })
  withExamples(command, [['quorate heal', 'Reconnect all nodes']])
}
