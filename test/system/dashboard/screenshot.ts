// Photographs a real failover in both themes. Run it with `make screenshot`. It needs etcd, kubectl and chromium.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { chromium } from 'playwright-core'

const root = process.cwd()
const home = mkdtempSync(join(tmpdir(), 'quorate-screenshot-'))
const env = { ...process.env, QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig') }
const entry = join(root, 'bin/quorate.js')

const run = (program: string, ...args: string[]) => execFileSync(program, args, { env, encoding: 'utf8' })
const quorate = (...args: string[]) => run(process.execPath, entry, ...args)

function deployApplications() {
  for (const [name, replicas] of Object.entries({ web: 5, cart: 1 })) {
    run('kubectl', 'create', 'deployment', name, '--image=nginx', `--replicas=${replicas}`)
    run('kubectl', 'expose', 'deployment', name, '--port=80')
  }
  run('kubectl', 'create', 'pdb', 'web', '--selector=app=web', '--min-available=4')
  run('kubectl', 'wait', '--for=condition=Available', 'deployment', '--all')
}

/** Returns the node of the controller manager's leader, after making it etcd's leader too, so that the timeline has every step. */
function gatherLeaders() {
  const { leaders, store } = JSON.parse(quorate('status', '-o', 'json'))
  const node = leaders['kube-controller-manager']
  const pki = join(home, 'clusters/shop/nodes/cp-1/etc/kubernetes/pki/etcd')
  const endpoint = store.members.find(({ leader }: { leader: boolean }) => leader).endpoint
  const flags = [
    `--endpoints=${endpoint}`,
    `--cacert=${pki}/ca.crt`,
    `--cert=${pki}/healthcheck-client.crt`,
    `--key=${pki}/healthcheck-client.key`,
  ]
  const id = new RegExp(`^(\\w+), started, ${node},`, 'm').exec(run('etcdctl', ...flags, 'member', 'list'))?.[1] ?? ''
  run('etcdctl', ...flags, 'move-leader', id)
  return node
}

async function photograph(leader: string) {
  const dashboard = spawn(process.execPath, [entry, 'dashboard', '--no-open', '-o', 'json'], { env, stdio: ['ignore', 'pipe', 'inherit'] })
  const browser = await chromium.launch({ executablePath: run('which', 'chromium').trim(), args: ['--disable-lcd-text'] })
  try {
    const [line] = await once(createInterface(dashboard.stdout), 'line')
    const page = await browser.newPage({ viewport: { width: 1440, height: 1010 }, deviceScaleFactor: 1.5 })
    await page.goto(JSON.parse(line).url)
    await page.getByText('No failure found').waitFor()
    // The strip of requests is to show a healthy cluster before the failure.
    await page.waitForTimeout(12_000)
    quorate('kill', leader)
    await page.getByText('A new kube-controller-manager leads').locator('..').getByText('holds the Lease').waitFor()
    await page.waitForTimeout(3_000)
    await page.getByRole('button', { name: leader === 'cp-1' ? /^zone-b/ : /^zone-a/ }).click()
    await page.getByText('were lost').waitFor()
    await page.mouse.move(0, 0)
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme })
      await page.screenshot({ path: join(root, `docs/images/dashboard-${colorScheme}.png`) })
    }
  } finally {
    await browser.close()
    dashboard.kill()
  }
}

async function main() {
  quorate('up', 'shop', '--etcd=stacked', '--zones=3', '--workers=3', '--api-port=0')
  try {
    deployApplications()
    await photograph(gatherLeaders())
  } finally {
    quorate('delete', 'shop')
    rmSync(home, { recursive: true })
  }
}

void main()
