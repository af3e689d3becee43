import { expect, test } from 'vitest'
import { controlPlaneLabel } from '../../api/well-known.js'
import type { Client } from '../../client/client.js'
import { buildWarnings, planUpgrade, planWorkerUpgrade } from './plan.js'

const installed = 'v1.37.0+quorate.0.2.0.5555aaaa'
const unknownOrder = [expect.stringContaining('cannot determine whether the installed build 5555aaaa is newer')]

/** Returns a client of a one-node cluster that runs this version of Quorate. */
function clusterAt(version: string): Client {
  const gitVersion = `v1.37.0+quorate.${version}`
  const node = { metadata: { name: 'a', labels: { [controlPlaneLabel]: '' } }, status: { nodeInfo: { kubeletVersion: gitVersion } } }
  return {
    resource: () => ({ list: async () => ({ items: [node] }), get: async () => node }),
    raw: async () => ({ status: 200, body: Buffer.from(JSON.stringify({ gitVersion })) }),
  } as unknown as Client
}

test.each([
  ['0.2.0.5555aaaa', false, [], []],
  ['0.2.0', true, [], []],
  ['0.1.0.ffffffff', true, [], []],
  ['0.2.0.00000001', true, unknownOrder, []],
  ['0.2.0.ffffffff', true, unknownOrder, []],
  ['0.3.0.00000001', false, [], [expect.stringContaining('Downgrades are not supported')]],
])('a node at %s needs an upgrade: %s', async (version, needsUpgrade, warnings, errors) => {
  const plan = await planUpgrade(clusterAt(version), installed)
  expect(plan).toMatchObject({ nodes: [{ needsUpgrade }], errors })
  expect(buildWarnings(plan)).toEqual(warnings)
})

test.each([
  ['0.2.0.5555aaaa', [], []],
  ['0.2.0.00000001', unknownOrder, []],
  ['0.2.0', [], [expect.stringContaining('Upgrade the control plane nodes first')]],
])('a control plane at %s blocks a worker only if it is known to be older', async (version, warnings, errors) => {
  const plan = await planWorkerUpgrade(clusterAt(version), { targetText: installed, name: 'a' })
  expect([buildWarnings(plan), plan.errors]).toEqual([warnings, errors])
})
