import type { Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { app, create } from '../objects.js'

export const recommendations: Drill = {
  id: 'recommendations',
  area: 'workloads',
  domain: 'workloads',
  runsOn: 'any',
  level: 1,
  title: 'Product pages show no recommendations',
  complaint:
    'The "Customers also bought" box is empty. The colleague who deployed the recommendation service left for vacation yesterday, saying only that "it just needs half a CPU".',
  hints: [
    'Check the phase of the pods: kubectl get pods -n drill-recommendations',
    'The scheduler explains in the events why it cannot place a pod: kubectl describe pod -n drill-recommendations',
    'How many CPUs does a request of "500" mean, and how do you write half a CPU?',
  ],
  solution: {
    fault: 'The pods request cpu: 500, which is 500 CPUs. Half a CPU is 500m. No node is that large, so the pods stay Pending.',
    find: ['kubectl get pods -n drill-recommendations', 'kubectl events -n drill-recommendations --types=Warning'],
    mend: ['kubectl set resources deployment/recommendations --requests=cpu=500m,memory=256Mi -n drill-recommendations'],
  },
  inject: (context) =>
    create(context, app({ name: 'recommendations', container: { resources: { requests: { cpu: '500', memory: '256Mi' } } } })),
  faults: (context) => replicasMissing(context, 'recommendations', 2),
}
