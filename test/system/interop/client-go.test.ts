/** Compiles tests with the released client-go modules and runs them against a cluster from `quorate up`. */
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { command, type TestCluster, upCluster } from '../../support/cluster.js'
import { isOnPath, run } from '../../support/programs.js'

const programs = fileURLToPath(new URL('client-go', import.meta.url))
/** Compiling client-go on a cold cache can take over ten minutes on two busy cores. */
const timeoutMs = 20 * 60_000

describe.skipIf(!isOnPath('go'))('client-go (skipped where go is not on the PATH)', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await upCluster('client-go')
  })
  afterAll(async () => cluster?.remove())

  it(
    "informers, leader election, custom resources and an operator's own test suite work, in JSON and in protobuf",
    async () => {
      const env = { KUBECONFIG: cluster.kubeconfig, KUBEBUILDER_ASSETS: (await cluster.quorate('envtest')).trim() }
      const { code, stdout, stderr } = await run('go', ['test', '-vet=off', '-count=1', './...'], { cwd: programs, env, timeoutMs })
      expect(code, stdout + stderr).toBe(0)
    },
    timeoutMs,
  )

  it(
    'sees no errors during a rolling restart of the API servers under load',
    async () => {
      const servers = { QUORATE_COMMAND: `${process.execPath} ${command}`, QUORATE_NODES: 'cp-1,cp-2,cp-3' }
      const env = { KUBECONFIG: cluster.kubeconfig, QUORATE_HOME: cluster.home, ...servers }
      const { code, stdout, stderr } = await run('go', ['test', '-vet=off', '-count=1', '-run=TestRollingRestart', '.'], {
        cwd: programs,
        env,
        timeoutMs,
      })
      expect(code, stdout + stderr).toBe(0)
    },
    timeoutMs,
  )
})
