import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Drill } from '../drill.js'
import { replicasMissing } from '../judge.js'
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
  level: 1,
  title: 'Nobody can pay',
  complaint:
    'The new payment service was installed an hour ago, and customers still cannot pay. On my laptop it works. There is not even a log that I could read.',
  hints: [
    'What does the status of the pods say? kubectl get pods -n drill-payments',
    'A container that never started has no log, but its pod has events: kubectl describe pod -n drill-payments',
    'Compare the keys that the Deployment wants with those that the ConfigMap payments has.',
  ],
  solution: {
    fault:
      'The Deployment takes TIMEOUT from the key TIMEOUT_SECONDS of the ConfigMap payments, which has no such key: no container can be made.',
    find: [
      'kubectl get pods -n drill-payments',
      'kubectl events -n drill-payments --types=Warning',
      'kubectl describe configmap payments -n drill-payments',
    ],
    mend: [`kubectl patch configmap payments -n drill-payments -p '{"data":{"TIMEOUT_SECONDS":"30"}}'`],
  },
  inject: (bench) =>
    create(
      bench,
      settings,
      app({
        name: 'payments',
        container: { env: [variable('PROVIDER', 'PROVIDER'), variable('CURRENCY', 'CURRENCY'), variable('TIMEOUT', 'TIMEOUT_SECONDS')] },
      }),
    ),
  faults: (bench) => replicasMissing(bench, 'payments', 2),
}
