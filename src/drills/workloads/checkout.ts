import type { ResourceQuota } from '../../api/types/core-v1.js'
import type { Drill } from '../drill.js'
import { replicasMissing, until } from '../judge.js'
import { app, create } from '../objects.js'

const quota: ResourceQuota = {
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'team-checkout' },
  spec: { hard: { 'requests.cpu': '2' } },
}
const container = { resources: { requests: { cpu: '500m' } } }
const leftover = 'checkout-loadtest'

export const checkout: Drill = {
  id: 'checkout',
  area: 'workloads',
  level: 2,
  title: 'The checkout does not come up',
  complaint:
    'We installed the checkout exactly as we did in the other cluster, and there is not one pod. Not a failing one: none at all. The cluster is half empty, so it cannot be that.',
  hints: [
    'Who makes the pods of a Deployment? Look at what stands between them: kubectl get replicasets -n drill-checkout',
    'The ReplicaSet says why it cannot: kubectl describe replicaset -l app=checkout -n drill-checkout',
    'Who uses what the team may use? kubectl get pods -n drill-checkout. (A controller that was refused often tries again only after minutes: kubectl rollout restart saves the wait.)',
  ],
  solution: {
    fault:
      'The ResourceQuota team-checkout allows 2 cores, and the Deployment checkout-loadtest, left over from a load test, requests all of them: new pods are forbidden.',
    find: [
      'kubectl events -n drill-checkout --types=Warning',
      'kubectl describe quota -n drill-checkout',
      'kubectl get deployments -n drill-checkout',
    ],
    mend: [
      'kubectl delete deployment checkout-loadtest -n drill-checkout',
      'kubectl rollout restart deployment/checkout -n drill-checkout',
    ],
  },
  async inject(bench) {
    await create(bench, quota, app({ name: leftover, replicas: 4, container }))
    await until(bench, 'start four pods', async () => (await replicasMissing(bench, leftover, 4)).length === 0)
    await create(bench, app({ name: 'checkout', container }))
  },
  faults: (bench) => replicasMissing(bench, 'checkout', 2),
}
