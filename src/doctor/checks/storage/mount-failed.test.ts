import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { mountFailed } from './mount-failed.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
  const claim = { accessModes: ['ReadWriteOnce' as const], resources: { requests: { storage: '1Gi' } } }
  await patient.client.resource(resources.persistentVolumeClaims).create({ metadata: { name: 'data', namespace: 'default' }, spec: claim })
  await patient.client
    .resource(resources.pods)
    .create(podOf('holder', { spec: { volumes, nodeSelector: { 'kubernetes.io/hostname': 'node-1' } } }))
  await patient.clock.advance(10_000)
})
afterAll(() => patient.stop())

const volumes = [{ name: 'disk', persistentVolumeClaim: { claimName: 'data' } }]

/** Returns the findings for a pending pod on node-2 with this event from the kubelet or the attach/detach controller. */
async function foundWith(name: string, reason: string, message: string) {
  const annotations = { 'sim.quorate.dev/start-delay': '1h' }
  await patient.client.resource(resources.pods).create(podOf(name, { annotations, spec: { volumes, nodeName: 'node-2' } }))
  await patient.client.resource(resources.events).create({
    metadata: { name: `${name}.1`, namespace: 'default' },
    involvedObject: { kind: 'Pod', namespace: 'default', name },
    type: 'Warning',
    reason,
    message,
    lastTimestamp: new Date(patient.clock.now()).toISOString().replace(/\.\d+/, ''),
  })
  await patient.clock.advance(5_000)
  expect(await patient.findings(mountFailed)).toEqual([])
  await patient.clock.advance(70_000)
  const findings = await patient.findings(mountFailed)
  await patient.client.resource(resources.pods).delete('default', name, { gracePeriodSeconds: 0 })
  await patient.clock.advance(1_000)
  return findings
}

test('a volume that is attached elsewhere is reported with that node and pod', async () => {
  const message = 'Multi-Attach error for volume "disk" Volume is already used by pod(s) holder'
  expect(await foundWith('second', 'FailedAttachVolume', message)).toMatchObject([
    {
      cause: 'Pod default/second is waiting for the volume of PVC default/data: it is still attached to node node-1 for pod default/holder',
      because: [{ kind: 'PersistentVolumeClaim', name: 'data' }],
    },
  ])
})

test('a CSI driver that a node lacks is named', async () => {
  const message =
    'MountVolume.MountDevice failed for volume "disk" : driver name disk.example.com not found in the list of registered CSI drivers'
  expect(await foundWith('third', 'FailedMount', message)).toMatchObject([
    {
      cause:
        'Pod default/third is waiting for the volume of PVC default/data: CSI driver disk.example.com is not registered on node node-2',
    },
  ])
})

test('a missing ConfigMap is not a storage problem', async () => {
  expect(await foundWith('fourth', 'FailedMount', 'MountVolume.SetUp failed for volume "config" : configmap "app" not found')).toEqual([])
})

test('a rollout that waits for the volume of its old pod needs the Recreate strategy', async () => {
  const { client, clock, findings, stop } = await startPatient()
  onTestFinished(stop)
  const spec = { accessModes: ['ReadWriteOnce' as const], resources: { requests: { storage: '1Gi' } } }
  await client.resource(resources.persistentVolumeClaims).create({ metadata: { name: 'data', namespace: 'default' }, spec })
  const deploy = async (nodeName: string, annotations: Record<string, string>) => {
    const body = deploymentOf('web', 1, { annotations, spec: { volumes, nodeName } })
    await client.resource(resources.deployments).patch('default', 'web', { type: 'apply', body }, { fieldManager: 'test' })
    await clock.advance(70_000)
  }
  await deploy('node-1', {})
  await deploy('node-2', { 'sim.quorate.dev/start-delay': '1h' })
  const { items } = await client.resource(resources.pods).list({ fieldSelector: 'spec.nodeName=node-2' })
  await client.resource(resources.events).create({
    metadata: { name: 'attach', namespace: 'default' },
    involvedObject: { kind: 'Pod', namespace: 'default', name: items[0]?.metadata.name },
    reason: 'FailedAttachVolume',
    message: 'Multi-Attach error for volume "disk"',
  })
  expect(await findings(mountFailed)).toMatchObject([
    { commands: [expect.stringMatching(/^kubectl patch deployment.apps web .*Recreate/)] },
  ])
})
