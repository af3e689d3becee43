import type { Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { app, create } from '../objects.js'

export const newsletter: Drill = {
  id: 'newsletter',
  area: 'workloads',
  domain: 'workloads',
  runsOn: 'any',
  level: 1,
  title: 'The newsletter has not been sent',
  complaint:
    'No newsletter has gone out since the maintenance on Friday. There are no alerts, errors or restarts. One running sender would be enough.',
  hints: [
    'Compare the pods that you expect with the pods that exist: kubectl get all -n drill-newsletter',
    'A Deployment that shows READY 0/0 has exactly as many replicas as its spec requests.',
  ],
  solution: {
    fault:
      'The Deployment newsletter was scaled to 0 for the maintenance and never scaled back up. Kubernetes does not treat that as an error, so nothing reports it.',
    find: ['kubectl get deployments -n drill-newsletter'],
    mend: ['kubectl scale deployment/newsletter --replicas=1 -n drill-newsletter'],
  },
  inject: (context) => create(context, app({ name: 'newsletter', replicas: 0 })),
  faults: (context) => replicasMissing(context, 'newsletter', 1),
}
