import { isReady } from '../../../api/conditions.js'
import { isProvisionedDirectory, volumesDirectory } from '../../../api/provisioned-volumes.js'
import type { PersistentVolume } from '../../../api/types/core-v1.js'
import { QuorateError } from '../../../base/errors.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { addOnDirectory } from '../../../manifests/host-paths.js'
import { outputIn } from '../../containers/exec.js'
import type { DrillContext, Drill } from '../../drill.js'
import { livePods, lookUpGlobal, removeGlobal, stillRuns } from '../../lookup.js'
import { removeNamespace } from '../../namespace.js'
import { createRunning } from '../../objects.js'
import { boundVolume, claim } from '../../storage/volumes.js'
import { applyCommand, task } from '../../task.js'
import { succeeds } from '../control-plane/components.js'
import { nodesOf } from './nodes.js'

const name = 'uploads'
const className = 'drill-uploads'
const provisioner = 'rancher.io/local-path'
const mountPath = '/srv/uploads'

const storageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: className },
  provisioner,
  reclaimPolicy: 'Retain',
  volumeBindingMode: 'WaitForFirstConsumer',
}
const podSpec = {
  volumes: [{ name, persistentVolumeClaim: { claimName: name } }],
  containers: [{ name, volumeMounts: [{ name, mountPath }] }],
}

export const uploads: Drill = task({
  id: 'uploads',
  area: 'storage',
  domain: 'storage',
  runsOn: 'hosts',
  level: 2,
  title: 'Provision a volume dynamically',
  complaint: `Customers lose their photos whenever the pod of the Deployment ${name} is replaced. Create the StorageClass ${className} for the provisioner ${provisioner}. It must create a volume only after a pod has a node, and keep the volume when its PVC is deleted. Then store ${mountPath} in a PVC of that class named ${name}. Do not create a PersistentVolume yourself.`,
  hints: [
    'A StorageClass has one field for the time of provisioning, and one for the end of a volume: kubectl explain storageclass',
    'The PVC stays Pending until a pod uses it. Read its events: kubectl describe pvc uploads -n drill-uploads',
    'A volume gets its reclaim policy when it is created. A later change of the class does not affect it.',
  ],
  solution: {
    fault:
      "With WaitForFirstConsumer, the provisioner creates a directory on the node that the scheduler chose. The PersistentVolume's node affinity brings later pods to the same node.",
    find: ['kubectl get storageclasses'],
    mend: [
      applyCommand('drill-uploads', storageClass, claim(name, className)),
      sh`kubectl patch deployment ${name} -n drill-uploads -p ${JSON.stringify({ spec: { template: { spec: podSpec } } })}`,
    ],
  },
  async inject(context) {
    if (context.cluster.isNoInit && !(await lookUpGlobal(context, resources.storageClasses, 'standard')))
      throw new QuorateError('DrillUnfit', 'the drill needs a volume provisioner, but the cluster has none', {
        remedy: `On a control plane node, run \`kubectl apply -f ${addOnDirectory}/storage.yaml\`.`,
      })
    await createRunning(context, { name, replicas: 1 })
  },
  async evaluate(context) {
    const found = await lookUpGlobal(context, resources.storageClasses, className)
    const volumeName = await boundVolume(context, name)
    const volume = volumeName ? await lookUpGlobal(context, resources.persistentVolumes, volumeName) : undefined
    return {
      goals: [
        [found?.volumeBindingMode === 'WaitForFirstConsumer', `no StorageClass ${className} waits until a pod has a node`],
        [
          volume?.spec?.storageClassName === className && isProvisionedDirectory(volume),
          `PVC ${name} has no volume that was provisioned for the class ${className}`,
        ],
        [
          found?.reclaimPolicy === 'Retain' && volume?.spec?.persistentVolumeReclaimPolicy === 'Retain',
          'the volumes of the class would not outlive their PVCs',
        ],
        [volume && (await receivesFiles(context, volume)), `a file that the application writes to ${mountPath} does not reach the volume`],
      ],
      rules: [await stillRuns(context, name, 1)],
    }
  },
  async undo(context) {
    const { cluster, namespace } = context
    const nodes = nodesOf(context)
    for (const node of nodes) await cluster.start(node)
    // The kubelet creates a volume's directory again as long as a pod uses it.
    await removeNamespace(context)
    await removeGlobal(context, resources.storageClasses, className)
    for (const node of nodes) await cluster.node(node).shell(sh`rm -rf ${volumesDirectory}/pvc-*_${namespace}_*`)
  },
})

/** Returns whether a file that the application's container writes appears in the volume's directory on the node. */
async function receivesFiles(context: DrillContext, { spec }: PersistentVolume): Promise<boolean> {
  const pod = (await livePods(context, name)).find(isReady)
  if (!pod || !spec?.hostPath) return false
  const file = `check-${context.clock.now()}`
  await outputIn(context, pod, name, ['touch', `${mountPath}/${file}`])
  return succeeds(context, pod.spec?.nodeName ?? '', sh`find ${spec.hostPath.path} -xdev -name ${file} | grep .`)
}
