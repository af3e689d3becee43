/** Tests `quorate doctor` on a local cluster that is healthy, has a failing application or has failing components. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

interface Diagnosis {
  readonly causes: readonly { readonly cause: string; readonly leadsTo: readonly string[]; readonly isRisk?: true }[]
  readonly checked: number
}

const soon = { timeout: 20_000, interval: 500 }
/** A pod whose simulated container always exits with an error. */
const failing = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'shop', annotations: { 'sim.quorate.dev/exit-code': '3' } },
  spec: { containers: [{ name: 'main', image: 'shop:1' }] },
}

describe.skipIf(!isOnPath('kubectl'))('quorate doctor (skipped without kubectl)', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await upCluster('doctor')
  }, 60_000)
  afterAll(async () => cluster?.remove())

  async function diagnosis(): Promise<Diagnosis & { readonly code: number | null }> {
    const { code, stdout } = await cluster.tryQuorate('doctor', '-o', 'json')
    return { ...(JSON.parse(stdout) as Diagnosis), code }
  }

  it('reports no failures on a new cluster, with exit code 0', async () => {
    const { code, stdout } = await cluster.tryQuorate('doctor')
    expect(stdout).toMatch(
      /^quorate-doctor: no failures found \(\d+ checks\)\n\n(?:The evidence in -o json has .*\n\n)?No traffic was tried\. .*\n$/,
    )
    expect(code).toBe(0)
  })

  it('runs all checks through an API server while the load balancer is down', async () => {
    const { checked } = await diagnosis()
    await cluster.quorate('kill', 'lb')
    const during = await diagnosis()
    await cluster.quorate('start', 'lb')
    expect(during).toMatchObject({ checked, fallback: { node: expect.stringMatching(/^cp-/) }, code: 1 })
    expect(during.causes[0]?.cause).toBe("the cluster's load balancer is down")
    expect(during.causes[0]?.leadsTo).toEqual([expect.stringContaining('clients cannot reach the API')])
  }, 60_000)

  it('names the fault of an application, with exit code 1', async () => {
    await cluster.kubectlWith(JSON.stringify(failing), 'apply', '-f', '-')
    await vi.waitFor(async () => {
      const { code, causes } = await diagnosis()
      expect(causes.map(({ cause }) => cause)).toEqual(['container main of Pod default/shop fails with exit code 3'])
      expect(code).toBe(1)
    }, soon)
    await cluster.kubectl('delete', 'pod', 'shop', '--force')
  }, 30_000)

  it('names the flag that an API server does not know', async () => {
    const manifest = join(cluster.home, 'clusters/doctor/nodes/cp-2/etc/kubernetes/manifests/kube-apiserver.yaml')
    const sound = readFileSync(manifest, 'utf8')
    writeFileSync(manifest, sound.replace('--secure-port', '--secure-prot'))
    await vi.waitFor(async () => {
      const [first] = (await diagnosis()).causes
      expect(first?.cause).toMatch(/kube-apiserver.*cp-2.*--secure-prot/)
    }, soon)
    writeFileSync(manifest, sound)
    await vi.waitFor(async () => expect(await diagnosis()).toMatchObject({ causes: [], code: 0 }), soon)
  }, 50_000)

  it('names the store when no API server answers because of it', async () => {
    const { processes } = JSON.parse(await cluster.quorate('status', '-o', 'json')) as { processes: { name: string; pid: number }[] }
    process.kill(processes.find(({ name }) => name === 'store')?.pid ?? Number.NaN, 'SIGKILL')
    await vi.waitFor(async () => {
      const { code, causes } = await diagnosis()
      expect(causes.map(({ cause }) => cause)).toEqual(["the cluster's store is down"])
      expect(code).toBe(1)
    }, soon)
  }, 30_000)
})
