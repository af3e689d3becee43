import { afterAll, beforeAll, expect, test } from 'vitest'
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec, PersistentVolumeSpec } from '../../../api/types/core-v1.js'
import type { StorageClass } from '../../../api/types/storage-v1.js'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { checks } from '../checks.js'
import { claimPending } from './claim-pending.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
  const of = (name: string, storageClass: Partial<StorageClass> = {}) =>
    patient.client.resource(resources.storageClasses).create({ metadata: { name }, provisioner: 'disk.example.com', ...storageClass })
  await Promise.all([
    of('cloud'),
    of('late', { volumeBindingMode: 'WaitForFirstConsumer' }),
    of('local', { provisioner: 'kubernetes.io/no-provisioner' }),
  ])
})
afterAll(() => patient.stop())

const claims = () => patient.client.resource(resources.persistentVolumeClaims)
const claimOf = (name: string, storage: string, spec: PersistentVolumeClaimSpec): PersistentVolumeClaim => ({
  metadata: { name, namespace: 'default' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, ...spec },
})
const volumeOf = (name: string, storage: string, spec: Partial<PersistentVolumeSpec> = {}) =>
  patient.client.resource(resources.persistentVolumes).create({
    metadata: { name },
    spec: { capacity: { storage }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/data' }, ...spec },
  })

/** Creates a 5Gi PVC, and returns the reason why it is unbound after a minute. */
async function whyNot(name: string, spec: PersistentVolumeClaimSpec): Promise<string | undefined> {
  await claims().create(claimOf(name, '5Gi', spec))
  await patient.clock.advance(60_000)
  const found = (await patient.findings(claimPending)).filter(({ about }) => about.some((subject) => subject.name === name))
  await claims().delete('default', name)
  return found[0]?.cause.replace(`PersistentVolumeClaim default/${name} is not bound: `, '')
}

test('claims that are bound, or wait for their first pod, are healthy', async () => {
  expect(await whyNot('default-class', {})).toBeUndefined()
  expect(await whyNot('late', { storageClassName: 'late' })).toBeUndefined()
})

test('a StorageClass that does not exist is one finding for all claims', async () => {
  for (const name of ['data-0', 'data-1']) await claims().create(claimOf(name, '1Gi', { storageClassName: 'fast' }))
  expect(await patient.findings(claimPending)).toHaveLength(1)
  await patient.clock.advance(60_000)
  const findings = await patient.findings(claimPending)
  expect(findings).toMatchObject([
    { cause: '2 PersistentVolumeClaims (default/data-0 ...) are not bound: StorageClass fast does not exist' },
  ])
  expect(findings[0]?.remedy).toContain('cloud, late, local')
  for (const name of ['data-0', 'data-1']) await claims().delete('default', name)
})

test('the mismatch with statically provisioned volumes is named', async () => {
  const storageClassName = 'local'
  expect(await whyNot('none', { storageClassName })).toBe('there is no PersistentVolume of StorageClass local')
  await volumeOf('small', '1Gi', { storageClassName })
  expect(await whyNot('large', { storageClassName })).toContain(
    'the request is for 5Gi, but the largest available PersistentVolume has 1Gi (',
  )
  expect(await whyNot('shared', { storageClassName, accessModes: ['ReadWriteMany'] })).toBe(
    'no available PersistentVolume supports ReadWriteMany with volumeMode Filesystem (small has ReadWriteOnce and Filesystem)',
  )
  expect(await whyNot('labelled', { storageClassName, selector: { matchLabels: { a: 'b' } } })).toBe(
    'no available PersistentVolume matches the selector a=b',
  )
})

test('a volume that the claim names may be missing or taken', async () => {
  expect(await whyNot('absent', { storageClassName: '', volumeName: 'gone' })).toBe('PersistentVolume gone does not exist')
  await volumeOf('tiny', '1Gi')
  expect(await whyNot('misfit', { storageClassName: '', volumeName: 'tiny' })).toBe(
    'PersistentVolume tiny has 1Gi, but the request is for 5Gi',
  )
  await volumeOf('taken', '9Gi', { claimRef: { namespace: 'shop', name: 'other' } })
  expect(await whyNot('late-comer', { storageClassName: '', volumeName: 'taken' })).toBe(
    'PersistentVolume taken is reserved for PVC shop/other',
  )
})

test('a provisioner gets time to respond, also after a node is selected', async () => {
  expect(await whyNot('patient', { storageClassName: 'cloud' })).toBeUndefined()
  await claims().create(claimOf('silent', '1Gi', { storageClassName: 'cloud' }))
  await claims().create(claimOf('used', '1Gi', { storageClassName: 'late' }))
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'used' } }]
  await patient.client.resource(resources.pods).create(podOf('user', { spec: { volumes } }))
  await patient.clock.advance(200_000)
  expect(await patient.findings(claimPending)).toMatchObject([
    { cause: expect.stringContaining('provisioner disk.example.com of StorageClass cloud is not responding'), confidence: 'likely' },
    { cause: expect.stringContaining('provisioner disk.example.com of StorageClass late is not responding') },
  ])
})

test('a lost claim and a failed volume are named', async () => {
  const volume = await volumeOf('broken', '1Gi')
  await patient.client
    .resource(resources.persistentVolumes)
    .updateStatus({ ...volume, status: { phase: 'Failed', message: 'disk is in use' } })
  const claim = await claims().create(claimOf('lost', '1Gi', { storageClassName: '', volumeName: 'away' }))
  await claims().updateStatus({ ...claim, status: { phase: 'Lost' } })
  const causes = (await patient.findings(claimPending)).map(({ cause }) => cause)
  expect(causes).toContain('PersistentVolumeClaim default/lost has lost its volume away')
  expect(causes).toContain('PersistentVolume broken has failed: its storage could not be reclaimed: disk is in use')
})

test('a volume that differs only in its class is named, with the values that fit it', async () => {
  await volumeOf('classless', '20Gi')
  await claims().create(claimOf('defaulted', '20Gi', { volumeName: 'classless' }))
  await claims().create(claimOf('classed', '20Gi', { storageClassName: 'local' }))
  await patient.clock.advance(60_000)
  const findings = await patient.findings(claimPending)
  for (const name of ['defaulted', 'classed'])
    expect(findings.find(({ about }) => about[0]?.name === name)).toMatchObject({
      cause: expect.stringContaining('PersistentVolume classless has StorageClass ""'),
      remedy: expect.stringContaining('Recreate the PVC with storageClassName ""'),
    })
})

test('a Released volume is named for the PVC that replaces its former one', async () => {
  const storageClassName = 'archive'
  await volumeOf('kept', '5Gi', { storageClassName, persistentVolumeReclaimPolicy: 'Retain' })
  expect(await whyNot('files', { storageClassName })).toBeUndefined()
  await patient.clock.advance(30_000)
  const released = 'PersistentVolume kept is Released: its claimRef still has the UID of the deleted PVC default/files'
  expect(await whyNot('files', { storageClassName, volumeName: 'kept' })).toBe(released)
  await patient.clock.advance(30_000)
  expect(await whyNot('files', { storageClassName })).toContain(released)
})

test('a PVC that cannot bind to its volume is the root cause for its Deployment', async () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'defaulted' } }]
  await patient.client.resource(resources.deployments).create(deploymentOf('serve', 1, { spec: { volumes } }))
  await patient.clock.advance(200_000)
  const { causes } = await patient.diagnosis(checks, 'default')
  const related = causes.filter(({ cause, leadsTo }) => [cause, ...leadsTo].some((text) => text.includes('default/serve')))
  expect(related).toMatchObject([{ cause: expect.stringContaining('PersistentVolume classless') }])
})
