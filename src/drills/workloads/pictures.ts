import { sh } from '../../base/shell-word.js'
import type { Drill } from '../drill.js'
import { replicasMissing } from '../judge.js'
import { patchNode } from '../nodes.js'
import { app, create } from '../objects.js'
import { resources } from '../../client/resources.js'

const label = 'shop.example.com/disk'

export const pictures: Drill = {
  id: 'pictures',
  area: 'workloads',
  level: 2,
  title: 'New products have no pictures',
  complaint:
    'Since the old nodes were replaced last night, new products have no pictures. The machines are better than before, all of them have fast disks, and they have next to nothing to do.',
  hints: [
    'Do the pods that scale the pictures run? kubectl get pods -n drill-pictures',
    "What does the scheduler miss? It writes it into the pod's events.",
    'Compare spec.nodeSelector of the pod with kubectl get nodes --show-labels',
  ],
  solution: {
    fault: `The pods want a node with the label ${label}=fast. The old nodes had it, nobody gave it to the new ones.`,
    find: ['kubectl events -n drill-pictures --types=Warning', sh`kubectl get nodes -L ${label}`],
    mend: [sh`kubectl label nodes -l '!node-role.kubernetes.io/control-plane' ${label}=fast`],
  },
  inject: (bench) => create(bench, app({ name: 'pictures', pod: { nodeSelector: { [label]: 'fast' } } })),
  faults: (bench) => replicasMissing(bench, 'pictures', 2),
  async undo(bench) {
    const { items } = await bench.client.resource(resources.nodes).list({ labelSelector: label })
    await Promise.all(items.map((node) => patchNode(bench, node, { metadata: { labels: { [label]: null } } })))
  },
}
