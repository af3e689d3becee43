import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import type { Drill } from '../drill.js'
import { replicasMissing } from '../judge.js'
import { openNodes, patchNode } from '../nodes.js'
import { app, create } from '../objects.js'

const taint = { key: 'shop.example.com/reserved', value: 'black-friday', effect: 'NoSchedule' as const }

export const stock: Drill = {
  id: 'stock',
  area: 'workloads',
  level: 2,
  title: 'The shop sells what it does not have',
  complaint:
    'The stock service is to count what is left, and it hangs in "Pending". All nodes are Ready, they idle, none is cordoned. It worked until the preparations for Black Friday, which is long over.',
  hints: [
    "What does the scheduler say of each node? It is in the pod's events.",
    'A node can keep pods away although it is Ready: kubectl describe nodes | grep -A2 Taints',
    'Either the taint goes, or the pods tolerate it.',
  ],
  solution: {
    fault: `The nodes still have the taint ${taint.key}=${taint.value}:NoSchedule, which the pods do not tolerate.`,
    find: ['kubectl events -n drill-stock --types=Warning', 'kubectl describe nodes | grep Taints'],
    mend: [sh`kubectl taint nodes -l '!node-role.kubernetes.io/control-plane' ${taint.key}-`],
  },
  async inject(bench) {
    const nodes = await openNodes(bench)
    await Promise.all(nodes.map((node) => patchNode(bench, node, { spec: { taints: [...(node.spec?.taints ?? []), taint] } })))
    await create(bench, app({ name: 'stock' }))
  },
  faults: (bench) => replicasMissing(bench, 'stock', 2),
  async undo(bench) {
    const { items } = await bench.client.resource(resources.nodes).list()
    for (const node of items) {
      const taints = node.spec?.taints ?? []
      const others = taints.filter(({ key }) => key !== taint.key)
      if (others.length < taints.length) await patchNode(bench, node, { spec: { taints: others } })
    }
  },
}
