/** A lab that an earlier release created must start under this one with its objects and the data of its volumes. */
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import type { KubeObject } from '../../../src/api/object.js'
import { demoImage } from '../../../src/manifests/images.js'
import type { TestCluster } from '../cluster.js'
import { must } from '../programs.js'
import { buildRelease } from '../releases.js'

const soon = { timeout: 120_000, interval: 500 }

/** `disturb` runs after this build has restarted the lab, and must leave it running. */
export async function expectStoredLabWhole(
  lab: TestCluster,
  release: string,
  driverFlags: readonly string[],
  disturb?: () => Promise<void>,
): Promise<void> {
  await upWithRelease(lab, release, driverFlags)

  await create(lab, [
    // Releases before 0.3.0 put the volumes of this class in /tmp, and give them no node affinity.
    { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'own' }, provisioner: 'rancher.io/local-path' },
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'word' }, stringData: { word: 'kept' } },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'old' },
      spec: { selector: { app: 'old' }, ports: [{ port: 80, targetPort: 8080 }] },
    },
    ...podWithVolumes('old', 0),
  ])
  await shell(lab, 'old', 'for each in standard own; do echo $each > /$each/note; chown 999 /$each/note; chmod 600 /$each/note; done')
  const before = await storedObjects(lab)

  await lab.quorate('down', lab.name)
  await lab.quorate('up', lab.name)
  await disturb?.()

  expect(await storedObjects(lab)).toEqual(before)
  await create(lab, podWithVolumes('new', 999))
  expect(await shell(lab, 'old', 'cat /standard/note /own/note; stat -c %u:%a /standard/note /own/note')).toBe(
    'standard\nown\n999:600\n999:600\n',
  )
  expect(await shell(lab, 'new', 'touch /standard/note /own/note; timeout 5 wget -qO- http://old')).toBe('old\n')
  for (const pod of ['old', 'new']) expect(await shell(lab, pod, 'stat -f -c %T /standard /own')).not.toContain('tmpfs')
  const nodesOfVolumes = (): Promise<string> => lab.kubectl('get', 'pv', '-o', 'jsonpath={..nodeAffinity..values[0]}')
  await vi.waitFor(async () => expect(await nodesOfVolumes()).toBe('cp-1 cp-1 cp-1 cp-1'), soon)
}

/** The labs of 40b15ef0 have no StorageClass, so their users keep data in hostPath volumes. */
export async function expectHostPathLabWhole(lab: TestCluster, release: string, driverFlags: readonly string[]): Promise<void> {
  await upWithRelease(lab, release, driverFlags)
  const spec = {
    tolerations: [{ operator: 'Exists' }],
    containers: [{ name: 'old', image: demoImage, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', hostPath: { path: '/var/lib/data', type: 'DirectoryOrCreate' } }],
  }
  await create(lab, [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'word' }, stringData: { word: 'kept' } },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'old' }, spec },
  ])
  await shell(lab, 'old', 'echo kept > /data/note; chown 999 /data/note; chmod 600 /data/note')
  const before = await storedObjects(lab)

  await lab.quorate('down', lab.name)
  await lab.quorate('up', lab.name)

  expect(await storedObjects(lab)).toEqual(before)
  expect(await shell(lab, 'old', 'cat /data/note; stat -c %u:%a /data/note')).toBe('kept\n999:600\n')
}

async function upWithRelease(lab: TestCluster, release: string, driverFlags: readonly string[]): Promise<void> {
  const earlier = join(await buildRelease(release, lab.home), 'bin/quorate.js')
  const flags = [...driverFlags, '--control-planes=1', '--workers=0', '--api-port=0']
  const env = { QUORATE_HOME: lab.home, KUBECONFIG: lab.kubeconfig, HOME: lab.home }
  await must(process.execPath, [earlier, 'up', lab.name, ...flags], { env, timeoutMs: 600_000 })
}

function shell(lab: TestCluster, pod: string, script: string): Promise<string> {
  return vi.waitFor(() => lab.kubectl('exec', pod, '--', 'sh', '-ec', script), soon)
}

function create(lab: TestCluster, items: readonly object[]): Promise<string> {
  return lab.kubectlWith(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }), 'create', '-f', '-')
}

/** Returns a pod with a PVC of each StorageClass, which it mounts at the name of the class. */
function podWithVolumes(name: string, runAsUser: number): object[] {
  const classes = ['standard', 'own']
  const claims = classes.map((storageClassName) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: `${name}-${storageClassName}` },
    spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  }))
  const env = [{ name: 'PORT', value: '8080' }]
  const spec = {
    securityContext: { runAsUser },
    tolerations: [{ operator: 'Exists' }],
    containers: [{ name, image: demoImage, env, volumeMounts: classes.map((each) => ({ name: each, mountPath: `/${each}` })) }],
    volumes: classes.map((each) => ({ name: each, persistentVolumeClaim: { claimName: `${name}-${each}` } })),
  }
  return [...claims, { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec }]
}

/** Returns the objects without the fields that a restart changes. */
async function storedObjects(lab: TestCluster): Promise<object[]> {
  const { items }: { items: KubeObject[] } = JSON.parse(await lab.kubectl('get', 'ns,sc,pvc,pod,svc,secret,cm,sa', '-o', 'json'))
  return items.map((object) => ({ ...object, status: undefined, metadata: { ...object.metadata, resourceVersion: undefined } }))
}
