/** The dashboard while a terminal, another tab or a reload changes things that the page did not do, and in narrow windows. */
import type { Page, Route } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { isOnPath } from '../../support/programs.js'
import { chromiumPath, type Dashboard, onMap, openDashboard, openTab, region, shows } from './browser.js'

/** It stops the setup of the drill helpdesk after the drill has been recorded. */
const heldSetup = JSON.stringify({
  apiVersion: 'test.quorate.dev/v1',
  kind: 'FaultRule',
  metadata: { name: 'held-setup' },
  spec: { effect: 'Hold', verbs: ['create'], resource: 'serviceaccounts', namespace: 'drill-helpdesk' },
})

const canRun = chromiumPath && isOnPath('kubectl')

describe.skipIf(!canRun)('the state that pages and terminals share (needs chromium and kubectl)', { timeout: 180_000 }, () => {
  let cluster: TestCluster
  let dashboard: Dashboard
  let page: Page
  const drills = () => region(page, 'Drills')
  const timeline = () => region(page, 'Failover timeline')
  const click = (name: string) => page.getByRole('complementary').getByRole('button', { name, disabled: false }).click()

  beforeAll(async () => {
    cluster = await upCluster('practice', '--faults', '--zones=3')
    dashboard = await openDashboard(cluster.home)
    page = dashboard.page
  }, 180_000)

  afterAll(async () => {
    await dashboard?.close()
    await cluster?.remove()
  })

  it('shows the setup of a drill after a reload, and accepts no check until it has finished', async () => {
    await cluster.kubectlWith(heldSetup, 'apply', '-f', '-')
    await openTab(page, 'Drills')
    await drills().getByRole('button', { name: 'Let the help desk read logs' }).press('Enter')
    await cluster.kubectl('wait', 'faultrule/held-setup', '--for=jsonpath={.status.fired}=1', '--timeout=90s')
    await shows(drills().locator(':focus'), 'Setting up the drill')
    await page.reload()
    await openTab(page, 'Drills')
    await shows(drills(), /^Setting up the drill…$/)
    const check = await fetch(`${dashboard.url}api/drill?verb=check`, { method: 'POST' })
    expect(await check.text()).toContain('`quorate drill start` is still running')
    await cluster.kubectl('delete', 'faultrule/held-setup')
    await shows(drills(), /Let the help desk read logs.*Check/)
  })

  it("shows neither the problems nor the solution of a drill for the terminal's next one", async () => {
    await click('Check')
    await shows(drills(), 'Not done yet')
    await cluster.quorate('drill', 'end')
    await cluster.quorate('drill', 'start', 'payments')
    await shows(drills(), 'Customers cannot pay')
    expect(await drills().innerText()).not.toContain('Not done yet')
    await click('Give up')
    await shows(drills(), /The drill has ended.*drill-payments/)
    await cluster.quorate('drill', 'start', 'helpdesk')
    await shows(drills(), 'Give up')
    await cluster.quorate('drill', 'end')
    await shows(drills(), /^Choose a drill/)
  })

  it('keeps the focus in the inspector after a control, and no message that a terminal makes untrue', async () => {
    const controls = page.getByRole('group', { name: 'Controls' })
    await onMap(page, 'worker-2').press('Enter')
    await controls.getByRole('button', { name: 'Kill' }).press('Enter')
    await controls.getByRole('button', { name: 'Start', disabled: false }).waitFor()
    await page.keyboard.press('Escape')
    await shows(page.locator('main :focus'), 'worker-2')
    await page.keyboard.press('Enter')
    await click('Start')
    await controls.getByRole('button', { name: 'Kill', disabled: false }).waitFor()
    await cluster.quorate('kill', 'worker-2')
    await shows(controls, /^Start To partition nodes[^.]*\.$/)
    await cluster.quorate('start', 'worker-2')
  })

  it('reports the pods of a killed node as deleted if a user scales them down', async () => {
    await cluster.kubectl('create', 'deployment', 'web', '--image=nginx', '--replicas=4')
    await cluster.kubectl('rollout', 'status', 'deployment/web', '--timeout=100s')
    await shows(region(page, 'Cluster map'), /worker-1 \d pods? Ready web-/)
    await cluster.quorate('pause', 'worker-1')
    await shows(timeline(), /worker-1 is paused.*Kubernetes evicts \d pods?/)
    await cluster.quorate('kill', 'worker-1')
    await shows(timeline(), 'worker-1 goes down')
    await cluster.kubectl('scale', 'deployment/web', '--replicas=0')
    await shows(timeline(), /\d pods? (is|are) deleted before an eviction/)
    expect(await timeline().locator('.step.done, .step.running, .step.upcoming').allInnerTexts()).not.toContainEqual(
      expect.stringMatching(/evicts|replacement/),
    )
  })

  it('shows an unscheduled pod, and steadily explains why it and a simulated worker have no logs', async () => {
    await cluster.kubectl('run', 'homeless', '--image=nginx', '--overrides={"spec":{"nodeSelector":{"disk":"none"}}}')
    await shows(region(page, 'Cluster map'), /1 unscheduled pod homeless/)
    const logs = region(page, 'Inspect')
      .locator('section')
      .filter({ has: page.getByRole('heading', { name: 'Logs' }) })
    for (const [name, explanation] of [
      ['homeless', 'it is not scheduled to a node'],
      ['worker-2', 'is a simulated node'],
    ] as const) {
      await onMap(page, name).click()
      await shows(logs, explanation)
      // The page is read while its next request is pending.
      const held = await new Promise<Route>((resolve) => void page.route(/api\/logs/, resolve, { times: 1 }))
      expect(await logs.innerText()).toContain(explanation)
      await held.continue()
    }
  })

  it.each([400, 960, 1_024, 1_280])('shows the inspector, the leaders and the time axis in a window of %i pixels', async (width) => {
    await page.setViewportSize({ width, height: 800 })
    await onMap(page, 'cp-1').click()
    await region(page, 'What if').waitFor()
    const boxes = (selector: string) =>
      page.evaluate<DOMRect[]>(`[...document.querySelectorAll('${selector}')].map((each) => each.getBoundingClientRect().toJSON())`)
    const [prediction] = await boxes('.what-if h3')
    expect(prediction?.bottom).toSatisfy((bottom: number) => bottom > 0 && bottom < 800)
    expect(Math.max(...(await boxes('.control-plane .card, .control-plane .chip')).map(({ right }) => right))).toBeLessThan(width)
    const cutOff =
      "[...document.querySelectorAll('h1, .control-plane, .control-plane .name')].filter((each) => each.scrollWidth > each.clientWidth)"
    expect(await page.evaluate(`${cutOff}.map((each) => each.textContent)`)).toEqual([])
    const ticks = await boxes('.tick')
    expect(ticks.length).toBeGreaterThan(2)
    expect(ticks.filter(({ left }, at) => left < (ticks[at - 1]?.right ?? 0))).toEqual([])
    await dashboard.review(`width-${width}`)
  })

  it('draws the characters of a name without ligatures', async () => {
    await onMap(page, 'cp-1').waitFor()
    expect(await page.evaluate("getComputedStyle(document.querySelector('.row .name')).fontVariantLigatures")).toBe('none')
  })

  it('works in seven tabs of one browser, which all get the chosen theme', async () => {
    await page.getByRole('button', { name: 'Switch to the dark theme' }).click()
    const context = page.context()
    onTestFinished(
      async () =>
        void (await Promise.all(
          context
            .pages()
            .slice(1)
            .map((tab) => tab.close()),
        )),
    )
    let last = page
    while (context.pages().length < 7) {
      last = await context.newPage()
      await last.goto(dashboard.url)
      await last.locator('h1', { hasText: 'practice' }).waitFor()
    }
    await onMap(last, 'cp-2').click()
    await shows(region(last, 'Inspect'), 'If cp-2 were lost')
    expect(await last.evaluate('getComputedStyle(document.documentElement).colorScheme')).toBe('dark')
  })
})
