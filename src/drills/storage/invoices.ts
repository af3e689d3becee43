import type { PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { Drill } from '../drill.js'
import { orAbsent, replicasMissing } from '../judge.js'
import { app, create } from '../objects.js'

const className = 'shop-ssd'
const claim: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'invoices' },
  spec: { accessModes: ['ReadWriteOnce'], storageClassName: className, resources: { requests: { storage: '2Gi' } } },
}

export const invoices: Drill = {
  id: 'invoices',
  area: 'storage',
  level: 2,
  title: 'No invoices are written',
  complaint:
    'The archive of the invoices moved here from our old cluster last night. We applied the same files that have worked there for years, and it does not start. There is nothing in it yet, so you may delete what you like, but it must keep its files on a volume.',
  hints: [
    'What does the pod wait for? kubectl describe pod -n drill-invoices',
    'The claim has events, too: kubectl describe pvc -n drill-invoices',
    'Which StorageClasses does this cluster have? And can the one of a claim be changed?',
  ],
  solution: {
    fault: `The claim invoices wants the StorageClass ${className}, which the old cluster had and this one has not: no volume is made, and the pod is not scheduled.`,
    find: ['kubectl get pvc -n drill-invoices', 'kubectl get storageclasses'],
    mend: [
      'kubectl scale deployment/invoices --replicas=0 -n drill-invoices',
      'kubectl get pvc invoices -n drill-invoices -o yaml > claim.yaml   # there: storageClassName: standard',
      'kubectl replace --force -f claim.yaml',
      'kubectl scale deployment/invoices --replicas=1 -n drill-invoices',
    ],
  },
  inject: (bench) =>
    create(
      bench,
      claim,
      app({
        name: 'invoices',
        replicas: 1,
        container: { volumeMounts: [{ name: 'archive', mountPath: '/archive' }] },
        pod: { volumes: [{ name: 'archive', persistentVolumeClaim: { claimName: 'invoices' } }] },
      }),
    ),
  async faults(bench) {
    const missing = await replicasMissing(bench, 'invoices', 1)
    if (missing.length > 0) return missing
    const { spec } = await bench.client.resource(resources.deployments).get(bench.namespace, 'invoices')
    const keeps = spec?.template.spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim)
    return keeps ? [] : ['the invoices are lost when their pod is']
  },
  // Making the class is a repair, too.
  undo: async ({ client }) => void (await orAbsent(client.resource(resources.storageClasses).delete('', className))),
}
