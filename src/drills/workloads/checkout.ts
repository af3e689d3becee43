import type { ResourceQuota } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { Drill } from '../drill.js'
import { replicasMissing, until } from '../checks.js'
import { app, create } from '../objects.js'

const quotaName = 'team-checkout'
const quota: ResourceQuota = {
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: quotaName },
  spec: { hard: { 'requests.cpu': '2' } },
}
const container = { resources: { requests: { cpu: '500m' } } }
const leftover = 'checkout-loadtest'

export const checkout: Drill = {
  id: 'checkout',
  area: 'workloads',
  domain: 'workloads',
  runsOn: 'any',
  level: 2,
  title: 'The checkout service has no pods',
  complaint:
    'We deployed checkout exactly as we did in the other cluster, and it has no pods at all, not even failing ones. The cluster is half empty, so capacity cannot be the problem.',
  hints: [
    'A Deployment creates its pods through a ReplicaSet. Check that first: kubectl get replicasets -n drill-checkout',
    'The events of the ReplicaSet explain why it cannot create pods: kubectl describe replicaset -l app=checkout -n drill-checkout',
    'Run `kubectl get pods -n drill-checkout` to see which pods use up the quota. After your fix, the controller can take minutes to retry. Use `kubectl rollout restart` to skip the wait.',
  ],
  solution: {
    fault:
      'The ResourceQuota team-checkout allows 2 CPUs. The Deployment checkout-loadtest, left over from a load test, requests both of them, so new pods are rejected.',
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
  async inject(context) {
    await create(context, quota)
    // Admission does not count pods against a quota that has no status yet.
    await until(context, 'activate the ResourceQuota', async () => {
      const { status } = await context.client.resource(resources.resourceQuotas).get(context.namespace, quotaName)
      return status?.used !== undefined
    })
    await create(context, app({ name: leftover, replicas: 4, container }))
    await until(context, 'start four pods', async () => (await replicasMissing(context, leftover, 4)).length === 0)
    await create(context, app({ name: 'checkout', container }))
  },
  faults: (context) => replicasMissing(context, 'checkout', 2),
}
