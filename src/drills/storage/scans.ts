import { resources } from '../../client/resources.js'
import { claimAt } from '../containers/mounts.js'
import { isRunning, lookUp, lookUpGlobal, removeGlobal } from '../lookup.js'
import { app, create } from '../objects.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'
import { claim, provisionedVolume } from './volumes.js'

const name = 'shop-local'

export const scans: Drill = task({
  id: 'scans',
  area: 'storage',
  domain: 'storage',
  // A lab has no provisioner.
  runsOn: 'simulated',
  level: 2,
  title: 'Provision volumes where the pod runs',
  complaint: `The Deployment scans is waiting for its PVC, which requests the StorageClass ${name}. Create that class with the same provisioner as the class standard. It must create a volume only after the scheduler has chosen a node for the pod.`,
  hints: ['Find the provisioner: kubectl get storageclasses', 'See: kubectl explain storageclass.volumeBindingMode'],
  solution: {
    fault:
      'With volumeBindingMode: WaitForFirstConsumer, the provisioner waits for the scheduler and creates the volume on the chosen node.',
    find: ['kubectl get storageclasses'],
    mend: [
      [
        'kubectl apply -f - <<EOF',
        'apiVersion: storage.k8s.io/v1',
        'kind: StorageClass',
        'metadata:',
        `  name: ${name}`,
        // The provisioner depends on the distribution.
        "provisioner: $(kubectl get storageclass standard -o jsonpath='{.provisioner}')",
        'volumeBindingMode: WaitForFirstConsumer',
        'EOF',
      ].join('\n'),
    ],
  },
  async inject(context) {
    // The user can delete or replace the class before the check.
    const standard = await lookUpGlobal(context, resources.storageClasses, 'standard')
    if (standard) context.notes.set('provisioner', standard.provisioner)
    await create(
      context,
      claim('scans', name),
      app({
        name: 'scans',
        replicas: 1,
        container: { volumeMounts: [{ name: 'scans', mountPath: '/scans' }] },
        pod: { volumes: [{ name: 'scans', persistentVolumeClaim: { claimName: 'scans' } }] },
      }),
    )
  },
  async evaluate(context) {
    const created = await lookUpGlobal(context, resources.storageClasses, name)
    const standard = (await lookUpGlobal(context, resources.storageClasses, 'standard')) ?? created
    // A drill that an earlier release started has no note.
    const provisioner = context.notes.get('provisioner') ?? standard?.provisioner
    const pod = (await lookUp(context, resources.deployments, 'scans'))?.spec?.template.spec
    const volume = await provisionedVolume(context, claimAt(pod, 'scans', '/scans', 'write'))
    const isProvisioned = volume?.spec?.storageClassName === name && created?.provisioner === provisioner
    return {
      goals: [
        [created?.volumeBindingMode === 'WaitForFirstConsumer', `no StorageClass ${name} waits for the scheduler`],
        [
          isProvisioned && (await isRunning(context, 'scans', 1)),
          `the pod does not run with a volume of the class ${name} from the requested provisioner`,
        ],
      ],
    }
  },
  undo: (context) => removeGlobal(context, resources.storageClasses, name),
})
