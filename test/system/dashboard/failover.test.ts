/** The dashboard on a cluster with stacked etcd: the healthy map, a failover that starts from the page, and the loss of quorum. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { isOnPath } from '../../support/programs.js'
import { chromiumPath, control, type Dashboard, onMap, openDashboard, patience, region, shows } from './browser.js'

/** With the default flags, an eviction would take six minutes. */
const shortTimeouts = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes: ${JSON.stringify(['control-plane', 'control-plane', 'control-plane', 'worker', 'worker', 'worker'].map((role) => ({ role })))}
kubeadmConfigPatches:
  - |
    kind: ClusterConfiguration
    apiServer: { extraArgs: { default-unreachable-toleration-seconds: "3" } }
    controllerManager: { extraArgs: { node-monitor-grace-period: 20s } }
`

const canRun = chromiumPath && isOnPath('etcd') && isOnPath('kubectl')

describe.skipIf(!canRun)('the dashboard with stacked etcd (needs chromium, etcd and kubectl)', { timeout: 240_000 }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-dashboard-'))
  let cluster: TestCluster
  let dashboard: Dashboard
  let page: Page
  /** On a busy machine, the API can miss the command's time limit. The status then has no leaders. */
  const status = () =>
    vi.waitFor(async () => {
      const current = JSON.parse(await cluster.quorate('status', '-o', 'json'))
      expect(Object.keys(current.leaders)).toHaveLength(2)
      return current
    }, patience)
  const step = (title: string) => region(page, 'Failover timeline').getByRole('listitem').filter({ hasText: title })
  const measured = /\d s$/
  let cartNode = ''

  beforeAll(async () => {
    writeFileSync(join(directory, 'kind.yaml'), shortTimeouts)
    cluster = await upCluster('shop', '--etcd=stacked', '--zones=3', `--config=${join(directory, 'kind.yaml')}`)
    await cluster.kubectl('create', 'deployment', 'web', '--image=nginx', '--replicas=6')
    await cluster.kubectl('create', 'deployment', 'cart', '--image=nginx')
    await cluster.kubectl('expose', 'deployment', 'cart', '--port=80')
    await cluster.kubectl('create', 'pdb', 'cart', '--selector=app=cart', '--min-available=1')
    await cluster.kubectl('wait', '--for=condition=Available', 'deployment/web', 'deployment/cart', '--timeout=100s')
    cartNode = await cluster.kubectl('get', 'pods', '-l', 'app=cart', '-o', 'jsonpath={.items[0].spec.nodeName}')
    dashboard = await openDashboard(cluster.home)
    page = dashboard.page
  }, 240_000)

  afterAll(async () => {
    await dashboard?.close()
    await cluster?.remove()
    rmSync(directory, { recursive: true })
  })

  it('shows a healthy cluster with its margin, leaders and etcd members', async () => {
    await shows(region(page, 'Margin'), /tolerates 1 more control plane node failure\. Single point of failure: the load balancer/)
    const members = page.getByRole('list', { name: 'etcd members' })
    await shows(members.getByRole('button').filter({ hasText: 'Leader' }), /^etcd on cp-\d term \d+ Leader$/)
    await shows(members, /(lag \d+ Follower.*){2}/)
    await shows(page.getByRole('list', { name: 'Control plane nodes' }), /controller-manager Leader \d+ s/)
    await shows(region(page, 'Cluster map'), /3 workers zone-a 1 of 1 up.*web-.*zone-c/)
    await shows(region(page, 'Doctor'), 'No failure found')
    await dashboard.review('healthy')
  })

  it('predicts the loss of a node or a zone, and can be used with the keyboard on a tablet', async () => {
    await page.setViewportSize({ width: 820, height: 1180 })
    await onMap(page, cartNode).press('Enter')
    await shows(
      region(page, 'What if'),
      /control plane would not be affected.*default\/cart would have no endpoint left.*default\/cart would be violated/,
    )
    await shows(page.locator(':focus'), new RegExp(`^Node ${cartNode}$`))
    await dashboard.review('tablet')
    await page.keyboard.press('Escape')
    await shows(page.locator('main :focus'), cartNode)
    await page.setViewportSize({ width: 1440, height: 900 })
    const { nodes, leaders } = await status()
    await page
      .getByRole('button', { name: new RegExp(`^${nodes.find(({ name }: { name: string }) => name === leaders['kube-scheduler']).zone}`) })
      .click()
    await shows(
      region(page, 'What if'),
      /no more control plane node failures: etcd has 2 of 3.*kube-scheduler would have no leader for about 15 s/,
    )
    await dashboard.review('what-if')
  })

  it('rehearses the loss of a node and of a zone, and charts the ready replicas', async () => {
    const rehearsal = region(page, 'Rehearsal')
    const { zone } = (await status()).nodes.find(({ name }: { name: string }) => name === cartNode)
    for (const [name, controlPlane] of [
      [cartNode, 'unaffected'],
      [zone, 'degraded'],
    ]) {
      await region(page, 'Cluster map')
        .getByRole('button', { name: new RegExp(`^${name}`) })
        .click()
      await shows(region(page, 'What if'), `If ${name} were lost`)
      await rehearsal.getByRole('button', { name: 'Rehearse' }).click()
      await shows(
        rehearsal,
        new RegExp(`Control plane: ${controlPlane}.*default/cart Interrupted for .*Fix: .*default/web Degraded.*Assumptions`),
      )
    }
    const chart = rehearsal.getByRole('listitem').filter({ hasText: 'default/cart' }).getByRole('img')
    expect(await chart.getAttribute('aria-label')).toMatch(/^Ready replicas: 1 before the loss, 0 after .*, 1 after /)
    await chart.scrollIntoViewIfNeeded()
    await dashboard.review('rehearsal')
  })

  it('derives the same margin from static pods if it does not know the hosts', async () => {
    const kubeconfig = join(directory, 'kubeconfig')
    writeFileSync(kubeconfig, readFileSync(cluster.kubeconfig))
    const other = await openDashboard(directory)
    try {
      await shows(region(other.page, 'Margin'), /^The cluster tolerates 1 more control plane node failure\. Client reads/)
      await shows(region(other.page, 'Cluster map'), /scheduler Leader.*3 of 3 healthy.*need etcd's client certificate/)
      await other.review('kubeadm')
    } finally {
      await other.close()
    }
  })

  it('kills the leader and a worker, and follows each step until they recover', async () => {
    // The status has no leader if the API is slow to respond.
    const leader = (await status()).leaders['kube-controller-manager']
    await control(page, leader, 'Kill')
    await shows(step('The kube-controller-manager Lease expires'), /--leader-elect-lease-duration=15s \d+ s left/)
    await control(page, cartNode, 'Kill')
    await shows(step(`The load balancer drops ${leader}`), /--check-interval=2s .*\d s$/)
    await shows(region(page, 'Margin'), 'tolerates no more control plane node failures')
    await dashboard.review('failover')
    await shows(step('A new kube-controller-manager leads'), new RegExp(`(?!${leader})cp-\\d holds the Lease.*\\d s$`))
    await shows(step('marked NotReady').first(), /--node-monitor-grace-period=20s .*\d s$/)
    await shows(step('Kubernetes evicts'), /--default-unreachable-toleration-seconds=3 .*\d s$/)
    await shows(step('replacement pod'), measured)
    await control(page, leader, 'Start')
    await control(page, cartNode, 'Start')
    await shows(step('recover').first(), measured)
    await shows(step('recover').last(), measured)
    await shows(region(page, 'Margin'), 'tolerates 1 more control plane node failure')
    await shows(region(page, 'Failover timeline'), /\d+ of \d\d+ requests failed/)
    await dashboard.review('recovered')
  })

  it('shows an election, and then the loss of quorum from what the hosts report', async () => {
    const members: { name: string; leader: boolean }[] = (await status()).store.members
    const [leader = '', follower = ''] = members.toSorted((a, b) => Number(b.leader) - Number(a.leader)).map(({ name }) => name)
    await cluster.quorate('kill', leader)
    await shows(
      step('etcd elects a leader').last(),
      new RegExp(`(?!${leader})cp-\\d leads in term \\d+\\. --election-timeout=1000 .*\\d s$`),
    )
    await cluster.quorate('kill', follower)
    await shows(region(page, 'Margin'), 'etcd has lost quorum, with 0 of 3 members healthy and 2 needed')
    await shows(page.getByRole('alert'), 'The API has been down since')
    await shows(region(page, 'Cluster map'), /Stale API data.*No quorum.*Was Ready/)
    await page.getByRole('button', { name: /^Doctor/ }).click()
    await shows(region(page, 'Doctor'), `quorate start ${follower}`)
    await dashboard.review('quorum-lost')
    await control(page, follower, 'Start')
    await shows(step('etcd has no quorum').last(), measured)
    await shows(page.getByRole('banner'), 'API available')
    await expect.poll(() => page.getByRole('alert').count(), patience).toBe(0)
  })
})
