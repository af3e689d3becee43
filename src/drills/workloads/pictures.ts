import { sh } from '../../base/shell-word.js'
import type { Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { patchNode } from '../nodes.js'
import { app, create } from '../objects.js'
import { resources } from '../../client/resources.js'

const label = 'shop.example.com/disk'

export const pictures: Drill = {
  id: 'pictures',
  area: 'workloads',
  domain: 'workloads',
  runsOn: 'any',
  level: 2,
  title: 'New products have no pictures',
  complaint:
    'New products have had no pictures since the nodes were replaced last night. The new nodes are more powerful, they all have fast disks, and they are almost idle.',
  hints: [
    'Check whether the pods that resize the pictures are running: kubectl get pods -n drill-pictures',
    "The scheduler explains in the pod's events why no node is suitable.",
    "Compare the pod's spec.nodeSelector with the node labels: kubectl get nodes --show-labels",
  ],
  solution: {
    fault: `The pods require a node with the label ${label}=fast. The old nodes had that label, but the new nodes do not.`,
    find: ['kubectl events -n drill-pictures --types=Warning', sh`kubectl get nodes -L ${label}`],
    mend: [sh`kubectl label nodes -l '!node-role.kubernetes.io/control-plane' ${label}=fast`],
  },
  inject: (context) => create(context, app({ name: 'pictures', pod: { nodeSelector: { [label]: 'fast' } } })),
  faults: (context) => replicasMissing(context, 'pictures', 2),
  async undo(context) {
    const { items } = await context.client.resource(resources.nodes).list({ labelSelector: label })
    await Promise.all(items.map((node) => patchNode(context, node, { metadata: { labels: { [label]: null } } })))
  },
}
