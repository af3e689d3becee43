import { isDefaultStorageClass } from '../../api/newest.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { dataDirectory, runInPod, startTestPod, type TestPodOptions } from '../../test-pods/test-pods.js'
import { type CheckContext, type E2eCheck, Skipped } from '../check.js'
import { workerAffinity } from '../context.js'

const claimName = 'data'
const firstPod = 'writer'
const file = `${dataDirectory}/kept`

export const volume: E2eCheck = {
  id: 'volume',
  area: 'storage',
  needs: ['pod'],
  async run(context) {
    const { client, namespace } = context
    const storageClassName = await usableClass(context)
    const claims = client.resource(resources.persistentVolumeClaims)
    await claims.create({
      metadata: { name: claimName, namespace, ownerReferences: await context.expiry() },
      spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    })
    try {
      await startWithVolume(context, firstPod, { affinity: workerAffinity(context) })
    } catch (error) {
      if ((await claims.get(namespace, claimName)).status?.phase === 'Bound') throw error
      throw new Error(`a PersistentVolumeClaim of StorageClass ${storageClassName} was not bound: ${messageOf(error)}`, { cause: error })
    }
    return `StorageClass ${storageClassName} provisioned a volume, and a pod started with it`
  },
}

export const persistence: E2eCheck = {
  id: 'persistence',
  area: 'storage',
  needs: ['exec', 'volume'],
  async run(context) {
    const { client, namespace } = context
    const pods = client.resource(resources.pods)
    const writer = await pods.get(namespace, firstPod)
    const written = await runInPod(context, writer, 'sh', '-c', `echo ${namespace} > ${file}`)
    if (written.output.includes('Permission denied') && (await isHostPath(context)))
      throw new Skipped('needs a writable volume, but only root can write to this hostPath volume, and test pods do not run as root')
    if (written.exitCode !== 0) throw new Error(`a pod cannot write to its volume: ${written.output.trim()}`)
    await pods.delete(namespace, firstPod)
    // On the same node, the volume does not have to be detached first.
    const reader = await startWithVolume(context, 'reader', { nodeName: writer.spec?.nodeName })
    const { output } = await runInPod(context, reader, 'cat', file)
    if (output.trim() !== namespace) throw new Error(`a second pod did not find the file that the first one wrote: ${output.trim()}`)
    return 'a second pod read the file that the first one wrote'
  },
}

async function usableClass({ client }: CheckContext): Promise<string> {
  const found = (await client.resource(resources.storageClasses).list()).items.find(isDefaultStorageClass)
  if (!found) throw new Skipped('needs a default StorageClass')
  const name = found.metadata.name ?? ''
  if (found.provisioner === 'kubernetes.io/no-provisioner') throw new Skipped(`needs a provisioner, but StorageClass ${name} has none`)
  if (found.reclaimPolicy === 'Retain') throw new Skipped(`StorageClass ${name} retains volumes, so the test would leave one behind`)
  return name
}

/** The pod expires with the PersistentVolumeClaim, which is not deleted while even a finished pod refers to it. */
async function startWithVolume(
  context: CheckContext,
  name: string,
  placement: Pick<TestPodOptions, 'affinity' | 'nodeName'>,
): Promise<Pod> {
  return startTestPod(context, name, {
    ...placement,
    ownerReferences: await context.expiry(),
    volume: { persistentVolumeClaim: { claimName } },
  })
}

/** The kubelet does not apply a pod's fsGroup to a hostPath volume. */
async function isHostPath({ client, namespace }: CheckContext): Promise<boolean> {
  const claim = await client.resource(resources.persistentVolumeClaims).get(namespace, claimName)
  const { spec } = await client.resource(resources.persistentVolumes).get('', claim.spec?.volumeName ?? '')
  return spec?.hostPath !== undefined
}
