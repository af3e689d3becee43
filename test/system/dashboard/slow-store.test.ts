/** The dashboard on a cluster whose store responds more slowly than the dashboard writes. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Overview, Update } from '../../../src/dashboard/model.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { chromiumPath, type Dashboard, openDashboard, patience, region, shows } from './browser.js'
import { type SlowStore, slowStore } from './slow-store.js'

describe.skipIf(!chromiumPath)('the dashboard with a slow store (needs chromium)', { timeout: 180_000 }, () => {
  let cluster: TestCluster
  let store: SlowStore
  let dashboard: Dashboard
  const overview = async () => ((await (await fetch(`${dashboard.url}api/updates`)).json()) as Update).overview as Overview

  beforeAll(async () => {
    cluster = await upCluster('slow', '--control-planes=1', '--workers=0')
    await cluster.quorate('stop', 'cp-1')
    store = await slowStore(cluster)
    await cluster.quorate('start', 'cp-1')
    dashboard = await openDashboard(cluster.home)
  }, 180_000)

  afterAll(async () => {
    await dashboard?.close()
    store?.close()
    await cluster?.remove()
  })

  it('shows slow writes, but no outage, while each write succeeds in time', async () => {
    await shows(dashboard.page.getByRole('banner'), 'API available')
    store.delayMs = 800
    const sinceMs = Date.now()
    const probes = async () => (await overview()).probes.filter(({ atMs }) => atMs > sinceMs)
    // Writes that overlapped would wait for longer than their timeout by then.
    await expect.poll(async () => (await probes()).length, patience).toBeGreaterThanOrEqual(12)
    expect(new Set((await probes()).map(({ outcome }) => outcome))).toEqual(new Set(['slow']))
    expect((await overview()).failovers).toEqual([])
    await shows(dashboard.page.getByRole('banner'), 'API available')
  })

  it('shows an outage and no margin while writes time out, and recovers when the store does', async () => {
    const { page } = dashboard
    store.delayMs = 4_000
    await shows(page.getByRole('banner'), 'API down')
    expect(await region(page, 'Margin').innerText()).not.toContain('tolerates')
    store.delayMs = 0
    await shows(page.getByRole('banner'), 'API available')
    await shows(region(page, 'Margin'), 'tolerates')
  })
})
