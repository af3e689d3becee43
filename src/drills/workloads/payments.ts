import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { app, create } from '../objects.js'

const settings: ConfigMap = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'payments' },
  data: { PROVIDER: 'https://pay.example.com', CURRENCY: 'EUR' },
}
const variable = (name: string, key: string) => ({ name, valueFrom: { configMapKeyRef: { name: 'payments', key } } })

export const payments: Drill = {
  id: 'payments',
  area: 'workloads',
  domain: 'troubleshooting',
  runsOn: 'any',
  level: 1,
  title: 'Customers cannot pay',
  complaint:
    'The new payment service was deployed an hour ago, and customers still cannot pay. It works on my laptop. In the cluster, it does not even have a log.',
  hints: [
    'Check the status of the pods: kubectl get pods -n drill-payments',
    'A container that never started has no log, but its pod has events: kubectl describe pod -n drill-payments',
    'Compare the keys that the Deployment references with the keys in the ConfigMap payments.',
  ],
  solution: {
    fault:
      'The Deployment sets the variable TIMEOUT from the key TIMEOUT_SECONDS of the ConfigMap payments. That key does not exist, so the kubelet cannot create the containers.',
    find: [
      'kubectl get pods -n drill-payments',
      'kubectl events -n drill-payments --types=Warning',
      'kubectl describe configmap payments -n drill-payments',
    ],
    mend: [`kubectl patch configmap payments -n drill-payments -p '{"data":{"TIMEOUT_SECONDS":"30"}}'`],
  },
  inject: (context) =>
    create(
      context,
      settings,
      app({
        name: 'payments',
        container: { env: [variable('PROVIDER', 'PROVIDER'), variable('CURRENCY', 'CURRENCY'), variable('TIMEOUT', 'TIMEOUT_SECONDS')] },
      }),
    ),
  faults: (context) => replicasMissing(context, 'payments', 2),
}
