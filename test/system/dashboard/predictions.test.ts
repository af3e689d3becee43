/** The predictions of the page and of `quorate rehearse` after a node was killed, and before Kubernetes marks it NotReady. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ClusterStatus } from '../../../src/local/status/status.js'
import { clusterIn, type TestCluster, upCluster } from '../../support/cluster.js'
import { isOnPath } from '../../support/programs.js'
import { chromiumPath, control, type Dashboard, onMap, openDashboard, openTab, patience, region, shows, zoneOnMap } from './browser.js'

/** The killed node stays Ready, however slowly the tests run. */
const longGracePeriod = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes: ${JSON.stringify(['control-plane', 'control-plane', 'control-plane', 'worker', 'worker', 'worker'].map((role) => ({ role })))}
kubeadmConfigPatches:
  - |
    kind: ClusterConfiguration
    controllerManager: { extraArgs: { node-monitor-grace-period: 1h } }
`

const canRun = chromiumPath && isOnPath('etcd') && isOnPath('kubectl')

describe.skipIf(!canRun)('predictions with a node that has just failed (needs chromium, etcd and kubectl)', { timeout: 240_000 }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-dashboard-'))
  let cluster: TestCluster
  let dashboard: Dashboard
  let page: Page
  /** The node to kill, and the zone of another one. Neither has the scheduler's leader. */
  let [victim, victimZone, zone] = ['', '', '']

  beforeAll(async () => {
    writeFileSync(join(directory, 'kind.yaml'), longGracePeriod)
    cluster = await upCluster('shop', '--etcd=stacked', '--zones=3', `--config=${join(directory, 'kind.yaml')}`)
    await cluster.kubectl('create', 'deployment', 'web', '--image=nginx', '--replicas=6')
    await cluster.kubectl('rollout', 'status', 'deployment/web', '--timeout=100s')
    const holder = await cluster.kubectl('get', 'lease/kube-scheduler', '-n', 'kube-system', '-o', 'jsonpath={.spec.holderIdentity}')
    const { nodes }: ClusterStatus = JSON.parse(await cluster.quorate('status', '-o', 'json'))
    const [first, second] = nodes.filter(({ name, role }) => role === 'control-plane' && !holder.startsWith(name))
    victim = first?.name ?? ''
    victimZone = first?.zone ?? ''
    zone = second?.zone ?? ''
    dashboard = await openDashboard(cluster.home)
    page = dashboard.page
  }, 240_000)

  afterAll(async () => {
    await dashboard?.close()
    await cluster?.remove()
    rmSync(directory, { recursive: true })
  })

  it('keeps a rehearsal after a look at another tab and after a reload', async () => {
    await shows(region(page, 'Margin'), 'tolerates 1 more')
    await zoneOnMap(page, zone).click()
    await shows(region(page, 'What if'), 'default/kubernetes would keep 2 of 3 endpoints')
    await page.getByRole('button', { name: 'Rehearse' }).click()
    await shows(region(page, 'Rehearsal'), 'Control plane: degraded')
    await openTab(page, 'Doctor')
    await page.reload()
    await zoneOnMap(page, zone).click()
    await shows(region(page, 'Rehearsal'), 'Control plane: degraded')
  })

  it('predicts no leaders and no new pods if the loss would end the quorum', async () => {
    await control(page, victim, 'Kill')
    await shows(onMap(page, victim), 'Off')
    await zoneOnMap(page, zone).click()
    await shows(
      region(page, 'What if'),
      /etcd has lost quorum.*kube-scheduler would have no leader until the control plane is back.*pods? would not be recreated/,
    )
  })

  it('withdraws the earlier rehearsal, and counts the killed node in the next one', async () => {
    const rehearsal = region(page, 'Rehearsal')
    await shows(rehearsal, /^A node has failed or recovered since the rehearsal at \S+ Rehearse Outdated result$/)
    await shows(page.getByRole('banner'), 'API available')
    await rehearsal.getByRole('button', { name: 'Rehearse' }).click()
    await shows(rehearsal, 'Control plane: down. It keeps 1 of 3 API servers and 1 of 3 etcd members.')
    await rehearsal.getByText('Assumptions').click()
    await shows(rehearsal, `Ready nodes that are off count as failed: ${victim}.`)
    await dashboard.review('just-killed')
  })

  it('finds the node by its Lease if the hosts are not visible, in the live cluster and in an export', async () => {
    const renewals = async () =>
      (await cluster.kubectl('get', 'leases', '-n', 'kube-node-lease', '-o', 'jsonpath={.items[*].spec.renewTime}'))
        .split(' ')
        .map(Date.parse)
    const lagMs = (times: number[]) => {
      const [oldest = 0, next = 0] = times.toSorted((a, b) => a - b)
      return next - oldest
    }
    await expect.poll(async () => lagMs(await renewals()), patience).toBeGreaterThan(25_000)
    const file = join(directory, 'cluster.json')
    writeFileSync(file, await cluster.kubectl('get', 'nodes,pods,replicasets,deployments,leases', '-A', '-o', 'json'))
    writeFileSync(join(directory, 'kubeconfig'), readFileSync(cluster.kubeconfig))
    for (const source of [[], ['--from', file]]) {
      const { stdout } = await clusterIn(directory, 'none').tryQuorate(
        'rehearse',
        ...source,
        `--lose=zone=${zone}`,
        '--no-proofs',
        '-o',
        'json',
      )
      expect(JSON.parse(stdout)).toMatchObject({
        scenarios: [{ controlPlane: { outcome: 'down' } }],
        assumptions: expect.arrayContaining([`Ready nodes that have stopped renewing their Leases count as failed: ${victim}.`]),
      })
    }
  })

  it('predicts nothing for a zone that is already off', async () => {
    await cluster.quorate('kill', '--zone', victimZone)
    await zoneOnMap(page, victimZone).click()
    await shows(region(page, 'Inspect'), 'Failed nodes 2 of 2')
    expect(await region(page, 'What if').count()).toBe(0)
  })
})
