import { ignoreNotFound } from '../../api/status.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import { livePods, lookUp, lookUpGlobal, stillRuns } from '../lookup.js'
import { patchNode } from '../nodes.js'
import { create, createRunning } from '../objects.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'

const label = 'shop.example.com/maintenance'
const budget: PodDisruptionBudget = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'tracking' },
  spec: { minAvailable: 1, selector: { matchLabels: { app: 'tracking' } } },
}

export const fanswap: Drill = task({
  id: 'fanswap',
  area: 'cluster',
  domain: 'architecture',
  level: 2,
  title: 'Drain a node without an outage',
  complaint: `The node with the label ${label}=due needs a new fan. Drain it, and leave it unschedulable. Parcel tracking runs on it and must stay available, so do not change or delete its PodDisruptionBudget.`,
  hints: [
    'Find out why an eviction would be denied: kubectl get poddisruptionbudgets -n drill-fanswap',
    'The budget allows a disruption as soon as a second replica is available on another node.',
  ],
  solution: {
    fault: 'With one replica and minAvailable: 1, the PodDisruptionBudget allows no eviction. A second replica lets the drain finish.',
    find: [sh`kubectl get nodes -L ${label}`, 'kubectl get poddisruptionbudgets -n drill-fanswap'],
    mend: [
      sh`kubectl cordon -l ${label}=due`,
      'kubectl scale deployment/tracking --replicas=2 -n drill-fanswap',
      'kubectl rollout status deployment/tracking -n drill-fanswap',
      sh`kubectl drain -l ${label}=due --ignore-daemonsets --delete-emptydir-data`,
    ],
  },
  unfit: ({ workers }) => (workers.length < 2 ? 'it needs at least two workers' : undefined),
  async inject(context) {
    await create(context, budget)
    await createRunning(context, { name: 'tracking', replicas: 1 })
    const name = (await livePods(context, 'tracking'))[0]?.spec?.nodeName ?? ''
    context.notes.set('node', name)
    await patchNode(context, { metadata: { name } }, { metadata: { labels: { [label]: 'due' } } })
  },
  async evaluate(context) {
    const name = context.notes.get('node') ?? ''
    const node = await lookUpGlobal(context, resources.nodes, name)
    const pods = await livePods(context, 'tracking')
    const { spec } = (await lookUp(context, resources.podDisruptionBudgets, 'tracking')) ?? {}
    return {
      goals: [
        [node?.spec?.unschedulable, `node ${name} still accepts new pods`],
        [pods.every((pod) => pod.spec?.nodeName !== name), `parcel tracking still runs on node ${name}`],
      ],
      rules: [
        [spec?.minAvailable === 1 && spec.selector?.matchLabels?.app === 'tracking', 'the PodDisruptionBudget was changed or deleted'],
        await stillRuns(context, 'tracking', 1),
      ],
    }
  },
  async undo(context) {
    const name = context.notes.get('node')
    if (name)
      await ignoreNotFound(
        patchNode(context, { metadata: { name } }, { metadata: { labels: { [label]: null } }, spec: { unschedulable: null } }),
      )
  },
})
