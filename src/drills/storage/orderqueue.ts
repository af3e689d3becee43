import { isReady } from '../../api/conditions.js'
import { quantityValue } from '../../api/quantity.js'
import { resources } from '../../client/resources.js'
import { demoImage } from '../../manifests/images.js'
import { lookUp } from '../lookup.js'
import { applyCommand, task } from '../task.js'
import type { Drill } from '../drill.js'
import { claim } from './volumes.js'

const labels = { app: 'queue' }
const statefulSet = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'queue' },
  spec: {
    replicas: 2,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [{ name: 'queue', image: demoImage, volumeMounts: [{ name: 'data', mountPath: '/data' }] }] },
    },
    volumeClaimTemplates: [claim('data', 'standard')],
  },
}

export const orderqueue: Drill = task({
  id: 'orderqueue',
  area: 'storage',
  domain: 'storage',
  // A lab has no provisioner.
  runsOn: 'simulated',
  level: 2,
  title: 'Provision a volume for each queue member',
  complaint: `Create a StatefulSet named queue with 2 replicas of the image ${demoImage}. Each pod needs a dynamically provisioned volume of its own, with 1Gi, mounted at /data.`,
  hints: ['A volume in the pod template is the same for all replicas.', 'See: kubectl explain statefulset.spec.volumeClaimTemplates'],
  solution: {
    fault:
      'The StatefulSet controller creates one PVC for each pod from volumeClaimTemplates, and the StorageClass provisions the volumes.',
    find: ['kubectl get storageclasses'],
    mend: [applyCommand('drill-orderqueue', statefulSet)],
  },
  async evaluate(context) {
    const found = await Promise.all(['queue-0', 'queue-1'].map((name) => lookUp(context, resources.pods, name)))
    const pods = found.flatMap((pod) => (pod && isReady(pod) && pod.metadata.ownerReferences?.[0]?.kind === 'StatefulSet' ? [pod] : []))
    const volumes = new Set<string>()
    for (const { spec } of pods) {
      const mount = spec?.containers[0]?.volumeMounts?.find(({ mountPath }) => mountPath === '/data')
      const claimName = spec?.volumes?.find(({ name }) => name === mount?.name)?.persistentVolumeClaim?.claimName
      const bound = claimName ? await lookUp(context, resources.persistentVolumeClaims, claimName) : undefined
      if (bound?.spec?.volumeName && quantityValue(bound.status?.capacity?.storage) >= 2 ** 30) volumes.add(bound.spec.volumeName)
    }
    return {
      goals: [
        [pods.length === 2, 'StatefulSet queue does not have 2 ready pods'],
        [volumes.size === 2, 'the pods do not each have a persistent volume of 1Gi at /data'],
      ],
    }
  },
})
