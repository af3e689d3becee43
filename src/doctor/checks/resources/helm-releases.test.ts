import { gzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { viewCluster } from '../../reads/cluster-view.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { type Patient, resources, startPatient } from '../../testdata/patient.js'
import { helmReleases } from './helm-releases.js'

let patient: Patient
beforeEach(async () => {
  patient = await startPatient({ nodes: 1 })
})
afterEach(() => patient.stop())

function install(name: string, apiVersion: string, kind: string) {
  const manifest = JSON.stringify({ apiVersion, kind, metadata: { name } })
  return patient.client.resource(resources.secrets).create({
    metadata: { namespace: 'default', name: `sh.helm.release.v1.${name}.v1`, labels: { status: 'deployed' } },
    stringData: { release: gzipSync(JSON.stringify({ manifest })).toString('base64') },
  })
}

test('an uninstall is timed from its start, not from the age of the release', async () => {
  const record = await install('shop', 'v1', 'Service')
  await patient.clock.advance(660_000)
  await patient.client
    .resource(resources.secrets)
    .update({ ...record, metadata: { ...record.metadata, labels: { status: 'uninstalling' } } })
  expect(await patient.diagnosis([helmReleases])).toMatchObject({ causes: [], observations: [{ advice: 'Wait for Helm to finish.' }] })
  await patient.clock.advance(660_000)
  expect((await patient.diagnosis([helmReleases])).verdict).toBe('unhealthy')
})

test('a removed API in a manifest is found only if Secrets may be read', async () => {
  await install('new', 'batch/v1', 'CronJob')
  await install('old', 'batch/v1beta1', 'CronJob')
  expect(await patient.findings(helmReleases)).toEqual([])
  expect(
    await helmReleases.run(await takeSnapshot(viewCluster(patient.client, { nowMs: patient.clock.now(), readsSecrets: true }))),
  ).toMatchObject([{ cause: expect.stringMatching(/old cannot be upgraded: .* CronJob of batch.v1beta1/) }])
})
