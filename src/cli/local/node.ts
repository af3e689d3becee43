import type { Command } from 'commander'
import type { Taint } from '../../api/types/core-v1.js'
import { zoneLabel } from '../../api/well-known.js'
import { withExamples } from '../../component-base/help-examples.js'
import { openCluster } from '../../local/clusters.js'
import { controlPlaneTaint, type NodeSettings } from '../../local/config/layout/settings.js'
import { announceCluster } from './announce-cluster.js'
import { clusterOption } from './cluster-option.js'
import { localContext } from './context.js'
import { capacities, labels, taints, zoneName } from './layout-values.js'
import { outputOption } from './output.js'
import { terminalProgress } from './progress.js'
import { countingNumber, waitOption } from './values.js'

interface AddFlags {
  readonly controlPlane?: true
  readonly count: number
  readonly zone?: string
  readonly label?: Record<string, string>
  readonly taint?: Taint[]
  readonly capacity?: Record<string, string>
  readonly wait: number
  readonly cluster?: string
  readonly output?: 'json'
}

export function addNode(program: Command): void {
  const node = program.command('node').description('Add or remove nodes in a local cluster')
  const add = node
    .command('add')
    .description('Add workers or control plane nodes to a local cluster')
    .option('--control-plane', 'Add control plane nodes instead of workers')
    .option('--count <number>', 'Number of nodes to add', countingNumber, 1)
    .option('--zone <name>', "Zone of the new nodes (default: the cluster's zone with the fewest nodes)", zoneName)
    .option('--label <key=value>', 'Labels of the new nodes, comma-separated or repeated', labels)
    .option('--taint <key=value:effect>', 'Taints of the new nodes, comma-separated or repeated', taints)
    .option(
      '--capacity <resource=quantity>',
      'Resources of new simulated workers, comma-separated or repeated (default: cpu=4,memory=8Gi,pods=110)',
      capacities,
    )
    .addOption(waitOption('Maximum time without progress while waiting for the new nodes to be Ready, or 0 to skip the wait'))
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async (flags: AddFlags) => {
      const context = localContext()
      const name = announceCluster(context, flags)
      const progress = terminalProgress(context.clock, process.stderr)
      const role = flags.controlPlane ? 'control-plane' : 'worker'
      const added = await openCluster({ ...context, waitMs: flags.wait }, name)
        .addNodes({ role, count: flags.count, settings: settingsOf(flags), waitMs: flags.wait, progress })
        .finally(progress.end)
      console.log(flags.output === 'json' ? JSON.stringify({ cluster: name, added }) : `Added ${shortList(added)}.`)
    })
  withExamples(add, [
    ['quorate node add', 'Add one worker'],
    ['quorate node add --count 100', 'Add 100 workers'],
    ['quorate node add --label pool=batch', 'Add a node with a label'],
    ['quorate node add --taint gpu:NoSchedule --capacity nvidia.com/gpu=2', 'Add a simulated GPU node'],
    ['quorate node add --control-plane --count 2', 'Grow the control plane from three nodes to five'],
  ])
  const remove = node
    .command('remove')
    .description('Remove a node from a local cluster')
    .argument('<node>', 'Name of the node')
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async (removed: string, { cluster, output }: { cluster?: string; output?: 'json' }) => {
      const context = localContext()
      const name = announceCluster(context, { cluster, output })
      await openCluster(context, name).removeNode(removed)
      console.log(output === 'json' ? JSON.stringify({ cluster: name, removed }) : `Removed ${removed}.`)
    })
  withExamples(remove, [['quorate node remove worker-2', 'Remove a worker (controllers recreate its pods on other nodes)']])
}

function settingsOf({ controlPlane, label, zone, taint, capacity }: AddFlags): NodeSettings {
  return {
    labels: zone === undefined ? label : { ...label, [zoneLabel]: zone },
    taints: taint && controlPlane ? [controlPlaneTaint, ...taint] : taint,
    capacity,
  }
}

function shortList(names: readonly string[]): string {
  return names.length <= 5 ? names.join(', ') : `${names[0]} to ${names.at(-1)} (${names.length} nodes)`
}
