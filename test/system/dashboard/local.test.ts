/** The dashboard on a default cluster: its guards, the doctor, a drill, and the loss of every API server. */
import { request } from 'node:http'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { isOnPath } from '../../support/programs.js'
import { chromiumPath, control, type Dashboard, onMap, openDashboard, openTab, patience, region, shows } from './browser.js'

function statusOf(url: string, method = 'GET', headers = {}): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(url, { method, headers, agent: false }, (response) => resolve(response.destroy().statusCode))
      .on('error', reject)
      .end()
  })
}

describe.skipIf(!chromiumPath || !isOnPath('kubectl'))(
  'the dashboard on a local cluster (needs chromium and kubectl)',
  { timeout: 180_000 },
  () => {
    let cluster: TestCluster
    let dashboard: Dashboard
    let page: Page
    const tab = (name: string) => openTab(page, name)

    beforeAll(async () => {
      cluster = await upCluster('practice')
      dashboard = await openDashboard(cluster.home, ['-c', 'practice'])
      page = dashboard.page
    }, 180_000)

    afterAll(async () => {
      await dashboard?.close()
      await cluster?.remove()
    })

    it('rejects a request without the token, from another site, or with a flag for a name', async () => {
      const { url } = dashboard
      const { origin } = new URL(url)
      const kill = 'api/control?verb=kill&kind=Node&name=worker-1'
      expect(await statusOf(`${url}api/updates`)).toBe(200)
      for (const path of ['', 'api/updates', `${'x'.repeat(32)}/`]) expect(await statusOf(`${origin}/${path}`)).toBe(401)
      expect(await statusOf(`${origin}/${kill}`, 'POST')).toBe(401)
      expect(await statusOf(url, 'GET', { host: 'rebound.example' })).toBe(403)
      expect(await statusOf(url + kill, 'POST', { origin: 'http://localhost:1' })).toBe(403)
      expect(await statusOf(url + kill)).toBe(404)
      expect(await statusOf(`${url}..%2Fquorate.cjs`)).toBe(404)
      expect(await statusOf(`${url}api/control?verb=delete&kind=Node&name=practice`, 'POST')).toBe(400)
      expect(await statusOf(`${url}api/control?verb=kill&kind=Node&name=--zone=a`, 'POST')).toBe(400)
      expect(JSON.parse(await cluster.quorate('status', '-o', 'json')).nodes).toMatchObject(Array(5).fill({ machine: 'on' }))
      expect((await fetch(url)).headers.get('content-security-policy')).toContain("default-src 'none'; script-src 'self';")
      const other = await page.context().browser()?.newPage()
      await other?.goto(origin)
      expect(await other?.innerText('body')).toContain('Open the URL that `quorate dashboard` printed')
      await other?.close()
    })

    it('reports a port that is in use', async () => {
      const { code, stderr } = await cluster.tryQuorate('dashboard', '--no-open', '--port', new URL(dashboard.url).port)
      expect({ code, stderr }).toEqual({
        code: 1,
        stderr: expect.stringMatching(/cannot listen on 127\.0\.0\.1:\d+.*\nSpecify another port/),
      })
    })

    it('puts a finding on the object that it concerns, with a command to copy', async () => {
      await shows(region(page, 'Margin'), 'tolerates 2 more control plane node failures, but no failure of the embedded store')
      await control(page, 'worker-2', 'Kill')
      await onMap(page, 'worker-2').getByRole('img', { name: '1 finding' }).waitFor()
      await region(page, 'Inspect').getByRole('button', { name: 'Copy the command' }).first().click()
      await expect.poll(() => page.evaluate('navigator.clipboard.readText()')).toBe('quorate start worker-2 -c practice')
      await dashboard.review('finding')
      await control(page, 'worker-2', 'Start')
      await shows(onMap(page, 'worker-2'), /pods Ready$/)
    })

    it('runs a drill, and hides the doctor meanwhile', async () => {
      await tab('Drills')
      const drills = region(page, 'Drills')
      await drills.getByRole('button', { name: 'The shopping cart does not respond' }).click()
      await shows(drills, /\d+ s Since this morning.*namespace drill-cart/)
      await drills.getByRole('button', { name: 'Hint' }).click()
      await shows(drills, 'The pods are fine.')
      await drills.getByRole('button', { name: 'Check', disabled: false }).click()
      await shows(drills, 'Not done yet')
      await dashboard.review('drill')
      await tab('Doctor')
      await shows(region(page, 'Doctor'), /^The doctor is hidden while a drill is running\.$/)
      await cluster.kubectl('set', 'selector', 'service', 'cart', 'app=cart', '-n', 'drill-cart')
      await expect
        .poll(() => cluster.kubectl('get', 'endpoints', 'cart', '-n', 'drill-cart', '-o', 'json'), patience)
        .toContain('"addresses"')
      await tab('Drills')
      await drills.getByRole('button', { name: 'Check', disabled: false }).click()
      await shows(drills, /Done in .*The Service cart selects app=carts/)
      await dashboard.review('drill-done')
      await tab('Doctor')
      await shows(region(page, 'Doctor'), 'The doctor ran')
    })

    it('keeps working while every API server is down, and starts one again', async () => {
      for (const node of ['cp-1', 'cp-2', 'cp-3']) await cluster.quorate('kill', node)
      await shows(region(page, 'Margin'), 'The control plane is down: no API server is ready.')
      await shows(page.getByRole('alert'), /The API has been down since .* are stale/)
      await shows(region(page, 'Cluster map'), /Stale API data.*cp-1 (\d )?Off.*Embedded store Running.*worker-1 \d pods? Was Ready/)
      await onMap(page, 'Load balancer').click()
      await shows(region(page, 'Log lines'), /API server is out of service|Cannot connect to any API server/)
      await dashboard.review('api-down')
      await control(page, 'cp-2', 'Start')
      await shows(page.getByRole('banner'), 'API available')
      await shows(onMap(page, 'worker-1'), /pods? Ready$/)
      await cluster.kubectl('cordon', 'worker-1')
      await shows(onMap(page, 'worker-1'), 'Cordoned')
    })

    it('removes its Lease when it is interrupted, and the page says that it has stopped', async () => {
      const leases = () => cluster.kubectl('get', 'leases', '-n', 'kube-system', '-o', 'name')
      expect(await leases()).toContain('quorate-dashboard-probe')
      expect(await dashboard.interrupt()).toBe(0)
      expect(await leases()).not.toContain('quorate-dashboard-probe')
      await shows(page.getByRole('alert').first(), 'The dashboard has stopped.')
      await dashboard.review('stopped')
    })
  },
)
