import { join } from 'node:path'
import { remove, writeFileWhole } from '../../base/node/files.js'
import { sh } from '../../base/shell-word.js'
import type { Bench, Drill } from '../drill.js'
import { replicasMissing, until } from '../judge.js'
import { app, create } from '../objects.js'
import { keepManifest, manifestOf, restoreManifests } from './manifests.js'

const component = 'kube-scheduler'
const backup = 'etc/kubernetes/manifests-before-upgrade'
const backupOf = ({ machines }: Bench, node: string) => join(machines.root(node), backup)

export const campaign: Drill = {
  id: 'campaign',
  area: 'cluster',
  level: 3,
  title: 'The page of the campaign does not start',
  complaint:
    'The campaign begins in an hour, and its pods have been "Pending" since I installed them, with no event, no reason, nothing. Everything that was there before works. Operations has "prepared an upgrade" of the control planes this morning and says that it went through without an error.',
  hints: [
    'A pod that is Pending without any event: who should have written one?',
    'Which components does a control plane run, and which are here? kubectl get pods -n kube-system, or quorate status',
    'Static pods come from etc/kubernetes/manifests below the folder of their node ($QUORATE_HOME/clusters/NAME/nodes/NODE). Somebody has put files elsewhere: look around there.',
  ],
  solution: {
    fault: `No control plane runs a kube-scheduler: its manifest was moved from etc/kubernetes/manifests to ${backup} everywhere. Nobody gives new pods a node.`,
    find: ['kubectl get pods -n kube-system', 'quorate status'],
    mend: [sh`On every control plane: mv ${backup}/kube-scheduler.yaml etc/kubernetes/manifests/`],
  },
  async inject(bench) {
    const { machines } = bench
    for (const node of machines.controlPlanes) {
      writeFileWhole(join(backupOf(bench, node), `${component}.yaml`), keepManifest(bench, node, component))
      remove(manifestOf(bench, node, component))
    }
    const isGone = async () => (await machines.without(component)).length === machines.controlPlanes.length
    await until(bench, `stop every ${component}`, isGone)
    await create(bench, app({ name: 'campaign' }))
  },
  async faults(bench) {
    const missing = await replicasMissing(bench, 'campaign', 2)
    if (missing.length > 0) return missing
    const { length } = await bench.machines.without(component)
    return length > 0 ? [`it works, but would not if ${length === 1 ? 'another' : 'the wrong'} control plane failed`] : []
  },
  async undo(bench) {
    restoreManifests(bench, component)
    for (const node of bench.machines.controlPlanes) remove(backupOf(bench, node))
    await until(bench, `start every ${component}`, async () => (await bench.machines.without(component)).length === 0)
  },
}
