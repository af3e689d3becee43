import { join } from 'node:path'
import { remove, writeFileAtomically } from '../../base/node/files.js'
import { sh } from '../../base/shell-word.js'
import { entriesOf } from '../../local/home/entries.js'
import type { DrillContext, Drill } from '../drill.js'
import { replicasMissing, until } from '../checks.js'
import { nodesWithout } from '../nodes.js'
import { app, create } from '../objects.js'
import { saveManifest, manifestOf, restoreManifests } from './manifests.js'

const component = 'kube-scheduler'
const backup = 'etc/kubernetes/manifests-before-upgrade'
const backupOf = ({ cluster }: DrillContext, node: string) => join(cluster.node(node).root(), backup)

export const campaign: Drill = {
  id: 'campaign',
  area: 'cluster',
  domain: 'troubleshooting',
  disrupts: 'components',
  level: 3,
  title: 'The campaign page does not start',
  complaint:
    'The campaign starts in an hour, and its pods have been Pending since I deployed them. They have no events at all. Everything that was already running still works. The operations team "prepared an upgrade" of the control plane this morning and says that there were no errors.',
  hints: [
    'The pods are Pending and have no events. Which component should have reported one?',
    'Check which control plane components are running. Use `quorate status` or: kubectl get pods -n kube-system',
    'Static pod manifests belong in etc/kubernetes/manifests in the directory of each node. Look in the directories next to it for a file that was moved.',
  ],
  solution: {
    fault: `kube-scheduler is not running, so new pods are not assigned to nodes. On every control plane node, its manifest was moved from etc/kubernetes/manifests to ${backup}.`,
    find: ['kubectl get pods -n kube-system', 'quorate status'],
    mend: [sh`In the directory of every control plane node, run: mv ${backup}/kube-scheduler.yaml etc/kubernetes/manifests/`],
  },
  async inject(context) {
    const { cluster } = context
    for (const node of cluster.controlPlanes) {
      writeFileAtomically(join(backupOf(context, node), `${component}.yaml`), saveManifest(context, node, component))
      remove(manifestOf(context, node, component))
    }
    const isGone = async () => (await nodesWithout(cluster, component)).length === cluster.controlPlanes.length
    await until(context, `stop every ${component}`, isGone)
    await create(context, app({ name: 'campaign' }))
  },
  async faults(context) {
    const missing = await replicasMissing(context, 'campaign', 2)
    if (missing.length > 0) return missing
    const { length } = await nodesWithout(context.cluster, component)
    return length > 0
      ? [`the pods are running, but ${length} control plane ${length === 1 ? 'node is' : 'nodes are'} still missing a component`]
      : []
  },
  async undo(context) {
    for (const node of context.cluster.controlPlanes) {
      const directory = backupOf(context, node)
      remove(join(directory, `${component}.yaml`))
      if (entriesOf(directory).length === 0) remove(directory)
    }
    await restoreManifests(context, component)
  },
}
