import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import { until } from '../checks.js'
import { lookUpGlobal, removeGlobal } from '../lookup.js'
import { create } from '../objects.js'
import { graded } from '../task.js'
import type { Drill } from '../drill.js'
import { boundVolume, claim, createVolume, sameVolume } from './volumes.js'

const name = 'shop-warranties'

export const warranties: Drill = {
  id: 'warranties',
  area: 'storage',
  domain: 'storage',
  runsOn: 'any',
  level: 3,
  title: 'The warranty records are out of reach',
  complaint: `We deleted the PersistentVolumeClaim warranties by accident and created it again from the same file. The data is still on the volume ${name}, but the new PVC stays Pending. Please do not delete that volume.`,
  hints: [
    'Check the status of the volume: kubectl get persistentvolumes',
    'A Released volume still refers to the UID of its old PVC, in spec.claimRef.',
  ],
  solution: {
    fault:
      'The volume is Released. Its claimRef has the UID of the deleted PVC, so it does not bind to a new PVC, even one of the same name.',
    find: [sh`kubectl get persistentvolume ${name} -o yaml`],
    mend: [`kubectl patch persistentvolume shop-warranties --type=json -p '[{"op":"remove","path":"/spec/claimRef"}]'`],
  },
  async inject(context) {
    const claimRef = { namespace: context.namespace, name: 'warranties', uid: '5b0c1c6e-7d52-4f0b-9a53-2f6d8e41c7aa' }
    await createVolume(context, name, { persistentVolumeReclaimPolicy: 'Retain', claimRef })
    await until(
      context,
      'release a volume',
      async () => (await lookUpGlobal(context, resources.persistentVolumes, name))?.status?.phase === 'Released',
    )
    await create(context, claim('warranties', name))
  },
  ...graded(async (context) => ({
    goals: [[(await boundVolume(context, 'warranties')) === name, `PVC warranties is not bound to ${name}`]],
    rules: [await sameVolume(context, name)],
  })),
  undo: (context) => removeGlobal(context, resources.persistentVolumes, name),
}
