/** Runs the cases of test/system/doctor on upstream's control plane, whose events and conditions the checks must understand as well. */
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../../../src/base/logger.js'
import { realClock } from '../../../src/base/real-clock.js'
import { realRandom } from '../../../src/base/random.js'
import { connectKubeconfig } from '../../../src/client/kubeconfig/connect.js'
import { numberedNodes } from '../../../src/components/in-process/nodes.js'
import { examineCluster } from '../../../src/doctor/run/doctor.js'
import { withScriptedLogs } from '../../../src/doctor/testdata/scripted-logs.js'
import { startFleet } from '../../../src/kubelet/fleet/fleet.js'
import { buildCases, type Case, expectCause, readCases, settleMs } from '../../system/doctor/cases.js'
import { defaultMinor, soon, upUpstream } from './local-cluster.js'

const impossibleHere = [
  // Its log line has a time that only the virtual clock shows.
  'webhooks/stale-ca-in-log',
  // A local cluster gives every LoadBalancer Service an address.
  'common/no-load-balancer',
]
const cases = readCases(process.env.DOCTOR_CASES ?? '').filter(({ name }) => !impossibleHere.includes(name))

/** The cases name their nodes, so a fleet in this process simulates them. */
async function startPatient(nodes: NonNullable<Case['nodes']>, built: readonly Case[]) {
  const cluster = await upUpstream(defaultMinor, 'patient', ['--control-planes=1', '--workers=0'])
  const deps = { clock: realClock(), random: realRandom(), logger: silentLogger }
  const client = connectKubeconfig(cluster.kubeconfig, { ...deps, resolvePath: (path) => path }, { userAgent: 'test' })
  const identity = { kubeletVersion: `v${defaultMinor}.0`, architecture: 'amd64' }
  const simulated = typeof nodes === 'number' ? numberedNodes(nodes) : nodes
  const fleet = startFleet({ ...deps, client, version: 'test', identity, nodes: simulated, podCidrWaitMs: 5_000 })
  return {
    async build() {
      await fleet.ready
      await vi.waitFor(async () => expect(await cluster.kubectl('get', 'nodes', '-o', 'yaml')).not.toContain('not-ready'), soon)
      await buildCases(client, built, sleep)
    },
    async causes(options: { nowMs: number; namespace?: string }) {
      const { causes } = await examineCluster(withScriptedLogs(client), options)
      // The single control plane node is a true risk, but it belongs to no case.
      return causes.filter(({ check }) => check !== 'redundancy')
    },
    async stop() {
      await fleet.stop()
      await client.close()
      await cluster.remove()
    },
  }
}

const shared = cases.filter(({ nodes }) => !nodes)

// The two groups run concurrently, so that the second uses the minutes in which the first waits. The first must not wait any
// longer, because the timestamps in its cases are relative to the end of `settleMs`.
const oneAtATime = { concurrent: false }

describe.skipIf(shared.length === 0)('cases in one namespace', { concurrent: true, timeout: 120_000 }, () => {
  let patient: Awaited<ReturnType<typeof startPatient>>
  beforeAll(async () => {
    // The cases assume two nodes, and together they exceed the default limit of 110 pods on each.
    const nodes = numberedNodes(2).map((node) => ({ ...node, capacity: { pods: '250' } }))
    patient = await startPatient(nodes, shared)
    await patient.build()
    await sleep(settleMs)
  }, 3 * settleMs)
  afterAll(() => patient?.stop(), 120_000)

  for (const each of shared)
    it(each.name, oneAtATime, async () => expectCause(each, await patient.causes({ nowMs: Date.now(), namespace: each.namespace })))
})

describe.skipIf(shared.length === cases.length)('cases with a cluster of their own', { concurrent: true, timeout: 600_000 }, () => {
  for (const each of cases.filter(({ nodes }) => nodes))
    it(each.name, oneAtATime, async ({ onTestFinished }) => {
      const patient = await startPatient(each.nodes ?? 0, [each])
      onTestFinished(patient.stop, 120_000)
      await patient.build()
      // Only the doctor's clock is put forward, because waiting would take hours for all of these cases.
      await vi.waitFor(async () => expectCause(each, await patient.causes({ nowMs: Date.now() + settleMs })), { ...soon, timeout: 90_000 })
    })
})
