/** Runs suites of controller-runtime's envtest on the directory that `quorate envtest --distribution upstream` prints. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { command } from '../../support/cluster.js'
import { must, run } from '../../support/programs.js'
import { servedMinor, upstreamEnvironment } from './releases.js'

/** Compiling controller-runtime on a cold cache takes minutes on two cores. */
const timeout = 15 * 60_000
const home = mkdtempSync(join(tmpdir(), 'quorate-envtest-'))
afterAll(() => rmSync(home, { recursive: true, force: true }))

describe.each(['1.34', servedMinor])('envtest with Kubernetes %s', (minor) => {
  async function goTest(flags: readonly string[], ...args: string[]): Promise<string> {
    const options = { env: { ...upstreamEnvironment(minor), QUORATE_HOME: home }, timeoutMs: timeout }
    const assets = await must(process.execPath, [command, 'envtest', ...flags], options)
    const env = { KUBEBUILDER_ASSETS: assets.trim(), KUBEBUILDER_CONTROLPLANE_START_TIMEOUT: '5m', UPSTREAM_MINOR: minor }
    const cwd = join(import.meta.dirname, '../../system/interop/client-go')
    const { code, stdout, stderr } = await run('go', ['test', '-count=1', '-v', ...args, '.'], { cwd, env, timeoutMs: timeout })
    expect(code, stdout + stderr).toBe(0)
    return stdout
  }

  it("runs an operator's suite with its CRD and webhook", { timeout }, async () => {
    expect(await goTest([], '-run=^TestEnvtest$')).toContain('--- PASS: TestEnvtest ')
  })

  it('passes gates and APIs through, and runs pods with --controllers and --nodes', { timeout }, async () => {
    expect(await goTest(['--controllers=*', '--nodes=2'], '-run=^TestUpstreamEnvtest$')).toContain('--- PASS: TestUpstreamEnvtest')
  })
})
