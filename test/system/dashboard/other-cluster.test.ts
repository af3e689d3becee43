/** The dashboard of the packed tarball, on a managed cluster of 5,000 nodes whose objects contain HTML. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import type { RehearsalView, Update } from '../../../src/dashboard/model.js'
import { installPacked } from '../../support/packed.js'
import { chromiumPath, type Dashboard, onMap, openDashboard, region, shows } from './browser.js'
import { html, serveManagedApi, token } from './managed-api.js'

describe.skipIf(!chromiumPath)('the dashboard on another cluster (needs chromium)', { timeout: 180_000 }, () => {
  const home = mkdtempSync(join(tmpdir(), 'quorate-dashboard-'))
  let api: Awaited<ReturnType<typeof serveManagedApi>>
  let dashboard: Dashboard
  let page: Page
  let installed = ''

  beforeAll(async () => {
    installed = await installPacked(home)
    api = await serveManagedApi()
    writeFileSync(join(home, 'kubeconfig'), api.kubeconfig)
    dashboard = await openDashboard(home, ['--context', 'prod'], join(installed, 'bin/quorate.js'))
    page = dashboard.page
  }, 180_000)

  afterAll(async () => {
    await dashboard?.close()
    api?.close()
    rmSync(home, { recursive: true })
  })

  it('is smaller than 500 KB when compressed', () => {
    const directory = join(installed, 'dist/dashboard')
    const sizes = readdirSync(directory).map((name) => gzipSync(readFileSync(join(directory, name))).length)
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(500_000)
  })

  it('says what it cannot see, and renders only the visible nodes, with the failed one first', async () => {
    await shows(region(page, 'Margin'), 'The margin is unknown, because the control plane is not visible.')
    await shows(page.getByRole('list', { name: 'Not visible' }), /permission to list and watch PodDisruptionBudgets.*managed cluster/)
    await shows(region(page, 'Cluster map'), /5,000 workers.*eu-west-1b 1,666 of 1,667 up · 0 pods node-4322 .{0,12}NotReady/)
    expect(await region(page, 'Cluster map').getByRole('button').count()).toBeLessThan(100)
    await shows(region(page, 'Doctor'), 'The doctor ran')
    await dashboard.review('managed')
  })

  it('shows a pod name, an event and a log line as text', async () => {
    await page.getByRole('searchbox').fill('4999')
    await onMap(page, 'node-4999').click()
    await shows(region(page, 'What if'), /Disruption budgets The dashboard cannot read them.*1 pod without a controller/)
    await region(page, 'Inspect').getByRole('button', { name: html }).click()
    await shows(region(page, 'Inspect').getByRole('heading', { level: 2 }), `Pod default/${html}`)
    await shows(region(page, 'Log lines'), `${html} red \\u202ereversed`)
    await shows(region(page, 'Inspect'), /Markup \S+ <img src=x/)
    expect(await page.locator('b, img[src="x"]').count()).toBe(0)
    expect(await page.title()).toBe('prod · Quorate')
    await dashboard.review('html')
  })

  it('is read-only, and sends no credentials to the page', async () => {
    await onMap(page, 'node-4999').click()
    await region(page, 'What if').waitFor()
    expect(await page.getByRole('button', { name: /^(Kill|Drills)/ }).count()).toBe(0)
    for (const path of ['control?verb=kill&kind=Node&name=node-1', 'drill?verb=start'])
      expect(await (await fetch(`${dashboard.url}api/${path}`, { method: 'POST' })).text()).toContain('read-only')
    expect([...api.methods]).toEqual(['GET'])
    const firstUpdate = await (await fetch(`${dashboard.url}api/updates`)).text()
    const details = await (
      await fetch(`${dashboard.url}api/details?${new URLSearchParams({ kind: 'Pod', namespace: 'default', name: html })}`)
    ).text()
    expect([firstUpdate, details]).toEqual([expect.stringContaining('node-4999'), expect.stringContaining('node-4999')])
    expect(firstUpdate + details).not.toMatch(new RegExp(`${token}|secret-in-a-pod`))
  })

  it('shows the rejection of a rehearsal, and its progress and result as text', async () => {
    const rehearsal = region(page, 'Rehearsal')
    await page.route(/api\/rehearse/, (route) => route.continue({ url: `${dashboard.url}api/rehearse?kind=Node&name=a,b` }))
    await rehearsal.getByRole('button', { name: 'Rehearse' }).click()
    await shows(rehearsal.getByRole('alert'), '"a,b" is not a valid name')

    let result: RehearsalView | undefined
    await page.route(/api\/updates/, async (route) => {
      const update: Update = await (await route.fetch()).json()
      const run = { subject: { kind: 'Node', namespace: '', name: 'node-4999' }, startedAtMs: update.nowMs, result }
      await route.fulfill({ json: { ...update, overview: { ...update.overview, rehearsal: run } } })
    })
    onTestFinished(() => page.unrouteAll({ behavior: 'wait' }))
    await rehearsal.getByRole('progressbar').waitFor()
    await Promise.all([
      page.waitForResponse((response) => response.url().includes('api/cancel-rehearsal') && response.ok()),
      rehearsal.getByRole('button', { name: 'Cancel' }).click(),
    ])

    const timeline = [
      { seconds: 0, ready: 3 },
      { seconds: 0, ready: 0 },
      { seconds: 350, ready: 2 },
    ]
    result = {
      controlPlane: { outcome: 'unknown', reason: html },
      effects: ['The cluster DNS is down.'],
      simulatedSeconds: 400,
      workloads: [
        {
          kind: 'Deployment',
          namespace: 'shop',
          name: html,
          outcome: 'down',
          possibleOutcomes: ['interrupted', 'down'],
          timeline,
          reason: html,
          fix: html,
          condition: html,
        },
      ],
      affected: 1,
      unaffected: 4_999,
      assumptions: [html],
      omissions: [html],
      gaps: [html, `Another gap: ${html}`],
    }
    await shows(
      rehearsal,
      /1 workload affected, 4,999 unaffected.*Not rehearsed: <img.*DNS is down.*The copy is incomplete.*Condition: <img.*Possible outcomes: interrupted, down/,
    )
    await rehearsal
      .getByRole('img', { name: 'Ready replicas: 3 before the loss, 0 after 0 s, 2 after 5 min 50 s' })
      .scrollIntoViewIfNeeded()
    expect(await page.locator('b, img[src="x"]').count()).toBe(0)
    await dashboard.review('rehearsal-html')
  })

  it('keeps the last state when the API goes down', async () => {
    api.close()
    await shows(page.getByRole('alert'), 'The map shows the last known state.')
    await shows(onMap(page, 'node-4999'), 'Was Ready')
    await dashboard.review('managed-down')
  })
})
