/** Runs `quorate dashboard` and opens its page in Chromium. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import axe from 'axe-core'
import { chromium, type Locator, type Page } from 'playwright-core'
import { expect } from 'vitest'
import { thisPlatform } from '../../../src/local/home/platform.js'
import { command } from '../../support/cluster.js'

export const chromiumPath = thisPlatform().findProgram('chromium')
/** A query by role inspects the whole page, so frequent polls would take the CPU from the cluster. */
export const patience = { timeout: 90_000, interval: 500 }

/** The themes differ only in their colors, so the second one needs only the rules that read colors. */
const axeOptions: Record<'dark' | 'light', axe.RunOptions> = {
  dark: { resultTypes: ['violations'] },
  light: { resultTypes: ['violations'], runOnly: ['color-contrast', 'link-in-text-block'] },
}

export interface Dashboard {
  readonly url: string
  readonly page: Page
  /** Checks the page in both themes for accessibility problems, script errors and requests to other servers. */
  review(state: string): Promise<void>
  /** Interrupts the command, and returns its exit code. */
  interrupt(): Promise<number | null>
  close(): Promise<void>
}

export async function openDashboard(home: string, args: readonly string[] = [], entry = command): Promise<Dashboard> {
  const env = { ...process.env, QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig'), HOME: home }
  const child = spawn(process.execPath, [entry, 'dashboard', '--no-open', '-o', 'json', ...args], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const exited = once(child, 'exit').then(([code]) => code as number | null)
  const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), exited.then((code) => [`exited with ${code}`])])
  const { url } = JSON.parse(line)
  const browser = await chromium.launch({ executablePath: chromiumPath, args: ['--disable-gpu', '--disable-quic'] })
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, permissions: ['clipboard-read', 'clipboard-write'] })
  context.setDefaultTimeout(patience.timeout)
  const page = await context.newPage()
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(error.message))
  page.on('console', (message) => /Content Security Policy|TrustedHTML/.test(message.text()) && problems.push(message.text()))
  page.on('request', (request) => request.url().startsWith(url) || problems.push(`request to ${request.url()}`))
  await page.goto(url)
  const interrupt = () => {
    child.kill('SIGINT')
    return exited
  }
  return {
    url,
    page,
    interrupt,
    async review(state) {
      if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source)
      for (const colorScheme of ['dark', 'light'] as const) {
        await page.emulateMedia({ colorScheme })
        if (process.env.SCREENSHOTS)
          await page.screenshot({ path: join(process.env.SCREENSHOTS, `${state}-${colorScheme}.png`), fullPage: true })
        const { violations, passes } = await page.evaluate<axe.AxeResults>(`axe.run(${JSON.stringify(axeOptions[colorScheme])})`)
        expect(passes.map(({ id }) => id)).toContain('color-contrast')
        expect
          .soft(
            violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)),
            `${state}, ${colorScheme}`,
          )
          .toEqual([])
      }
      expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), `${state} fits the window`).toBe(true)
      expect(problems).toEqual([])
    },
    async close() {
      await browser.close()
      await interrupt()
    },
  }
}

export const region = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true })

/** Returns the button of a node, zone or pod on the map. */
export const onMap = (page: Page, name: string): Locator =>
  region(page, 'Cluster map')
    .getByRole('button')
    .filter({ has: page.getByText(name, { exact: true }) })

export const zoneOnMap = (page: Page, name: string): Locator =>
  region(page, 'Cluster map').getByRole('button', { name: new RegExp(`^${name}`) })

export const openTab = (page: Page, name: string): Promise<void> =>
  page
    .getByRole('complementary')
    .getByRole('button', { name: new RegExp(`^${name}`) })
    .first()
    .click()

export async function control(page: Page, name: string, verb: string): Promise<void> {
  await onMap(page, name).click()
  await region(page, 'Inspect').getByRole('heading', { level: 2, name }).waitFor()
  await region(page, 'Inspect').getByRole('button', { name: verb, exact: true, disabled: false }).click()
}

/** Waits until the element's text matches. */
export async function shows(locator: Locator, text: string | RegExp): Promise<void> {
  await expect.poll(async () => (await locator.allInnerTexts()).join('\n').replace(/\s+/g, ' '), patience).toMatch(text)
}
