/** A short path through the built package. It needs neither root nor kubectl. The tests of the cluster depend on their order. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { AppsV1Api, KubeConfig } from '@kubernetes/client-node'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { command, type TestCluster, upCluster } from '../support/cluster.js'
import { must } from '../support/programs.js'

const soon = { timeout: 60_000, interval: 500 }
const labels = { app: 'web' }
const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } },
  },
}

describe('a local cluster', { timeout: 120_000 }, () => {
  let cluster: TestCluster
  let killed: string
  const json = async (...args: string[]) => JSON.parse((await cluster.tryQuorate(...args, '-o', 'json')).stdout)
  const leader = async () => (await json('status')).leaders['kube-controller-manager']

  beforeAll(async () => {
    cluster = await upCluster('smoke')
  })
  afterAll(() => cluster?.remove())

  it('runs a Deployment after its leading control plane node is killed', async () => {
    killed = await vi.waitUntil(leader, soon)
    await cluster.quorate('kill', killed)
    await vi.waitFor(async () => expect([killed, undefined]).not.toContain(await leader()), soon)
    const config = new KubeConfig()
    config.loadFromFile(cluster.kubeconfig)
    const apps = config.makeApiClient(AppsV1Api)
    await apps.createNamespacedDeployment({ namespace: 'default', body: web })
    await expect
      .poll(() => apps.readNamespacedDeployment({ namespace: 'default', name: 'web' }), soon)
      .toMatchObject({ status: { availableReplicas: 2 } })
  })

  it('shows the killed node in the dashboard', async () => {
    const env = { ...process.env, QUORATE_HOME: cluster.home, KUBECONFIG: cluster.kubeconfig }
    const child = spawn(process.execPath, [command, 'dashboard', '--no-open', '-o', 'json'], { env, stdio: ['ignore', 'pipe', 'inherit'] })
    try {
      const [line] = await once(createInterface(child.stdout), 'line')
      const { url } = JSON.parse(line)
      expect(await (await fetch(url)).text()).toContain('<script')
      await expect
        .poll(async () => (await (await fetch(`${url}api/updates`)).json()).nodes, soon)
        .toContainEqual(expect.objectContaining({ name: killed, power: 'off' }))
    } finally {
      child.kill('SIGINT')
    }
  })

  it('lets the doctor name the killed node, and is healthy once the node is started', async () => {
    expect((await json('doctor')).causes[0].cause).toContain(killed)
    await cluster.quorate('start', killed)
    await expect.poll(() => json('doctor'), soon).toMatchObject({ verdict: 'healthy', causes: [] })
  })
})

it('runs a Deployment with the built SDK', async () => {
  const script = `
    import { startCluster } from 'quorate'
    const cluster = await startCluster()
    await cluster.apply(${JSON.stringify(web)})
    const { status } = await cluster.waitFor('deployment/web', { status: { availableReplicas: 2 } }, { timeout: '50s' })
    console.log(JSON.stringify(status))
    await cluster.stop()`
  const printed = await must(process.execPath, ['--input-type=module', '--eval', script], { cwd: import.meta.dirname })
  expect(JSON.parse(printed)).toMatchObject({ replicas: 2, readyReplicas: 2 })
})
