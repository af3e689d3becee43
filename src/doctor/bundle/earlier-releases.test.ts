/** Each fixture is the output of `quorate doctor --bundle` at that commit, for a healthy local cluster with a Deployment and a Service. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { Bundle } from './format.js'
import { diagnoseBundle } from './replay.js'
import { collectScene, created, named } from './testdata/planted.js'

const fixture = (name: string): Bundle =>
  JSON.parse(gunzipSync(readFileSync(join(import.meta.dirname, `testdata/${name}.json.gz`))).toString())

function replayWithout(bundle: Bundle, isMissing: (key: string) => boolean) {
  return diagnoseBundle({ ...bundle, calls: Object.fromEntries(Object.entries(bundle.calls).filter(([key]) => !isMissing(key))) }, 'bundle')
}

test.each(['healthy-9dcc0103', 'healthy-9dcc0103-namespace', 'healthy-51c7b565'])('%s replays as healthy', async (name) => {
  expect(await diagnoseBundle(fixture(name), name)).toMatchObject({ verdict: 'healthy', causes: [] })
})

test('a check that needs a newer read is listed as not checked', async () => {
  const { notChecked } = await diagnoseBundle(fixture('healthy-9dcc0103'), 'bundle')
  expect(notChecked).toContainEqual({ check: 'resource-status', why: 'the bundle does not contain this resource' })
})

test('a healthy bundle stays healthy whichever request a later release adds', async () => {
  const bundle = { ...fixture('healthy-51c7b565'), machines: { hosts: [], shared: [] } }
  const essential = /"\/api(?:"|\/v1\/(?:pods|services|events)\?)/
  const requests = Object.keys(bundle.calls).filter((key) => key.startsWith('["GET"') && !essential.test(key))
  expect(requests.length).toBeGreaterThan(30)
  for (const request of requests)
    expect.soft(await replayWithout(bundle, (key) => key === request), request).toMatchObject({ verdict: 'healthy', causes: [] })
}, 60_000)

test('a kubelet is not called unreachable because the bundle lacks its response', async () => {
  const status = {
    conditions: [{ type: 'Ready', status: 'True' }],
    daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
    nodeInfo: { containerRuntimeVersion: 'containerd://2.0.0', kubeletVersion: 'v1.37.0' },
  }
  const { bundle } = await collectScene({ objects: { nodes: [{ metadata: { name: 'worker-1' }, status }] } })
  const { notChecked } = await replayWithout(bundle, (key) => key.includes('/proxy/'))
  expect(notChecked).toContainEqual({ check: 'kubelet-reachability', why: 'the bundle does not contain this resource' })
})

test('a recorded server error still makes the result inconclusive', async () => {
  const { bundle } = await collectScene({
    replies: { '/cronjobs': { status: 501, json: { kind: 'Status', code: 501, message: 'failed' } } },
  })
  expect((await diagnoseBundle({ ...bundle, verdict: undefined, gaps: [] }, 'bundle')).verdict).toBe('inconclusive')
})

test('the bundle of an unhealthy cluster does not become healthy when a check lacks a read', async () => {
  const held = named('settings', {}, { deletionTimestamp: created, finalizers: ['example.com/hold'] })
  const { bundle, diagnosis } = await collectScene({ objects: { configmaps: [held] } })
  expect(diagnosis.verdict).toBe('unhealthy')
  expect((await replayWithout(bundle, (key) => key.includes('/configmaps'))).verdict).toBe('inconclusive')
})
