import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { spawn } from '../../base/node/child-process.js'
import { endWithReader } from '../../base/node/command-output.js'
import { escapeLine } from '../../base/terminal-text.js'
import { LiveCluster } from '../../dashboard/live-cluster.js'
import { readAssets } from '../../dashboard/server/assets.js'
import { serveDashboard } from '../../dashboard/server/server.js'
import type { TargetFlags } from '../doctor/target.js'
import { localContext } from '../local/context.js'
import { openSource } from './source.js'

export interface DashboardFlags extends TargetFlags {
  readonly port?: number
  readonly open: boolean
  readonly output?: 'json'
}

/** Serves the dashboard until the user interrupts it. */
export async function runDashboard(flags: DashboardFlags): Promise<void> {
  endWithReader(process.stdout)
  const context = localContext()
  const assets = readAssets(join(realpathSync(context.launcher.entry), '../../dist/dashboard'))
  const source = await openSource(context, flags)
  const cluster = new LiveCluster(source)
  try {
    const server = await serveDashboard(cluster, assets, flags.port ?? 0)
    const interrupted = new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve))
    const { url, launchUrl } = server
    if (flags.output === 'json') console.log(JSON.stringify({ url, cluster: source.name, readOnly: !source.local }))
    else
      console.log(
        `The dashboard for "${escapeLine(source.name)}"${source.local ? '' : ' (read-only)'} is at:\n\n  ${url}\n\nPress Ctrl+C to stop it.`,
      )
    if (flags.open) openBrowser(launchUrl, context.platform.os)
    await Promise.race([interrupted, cluster.run()]).finally(server.close)
  } finally {
    await cluster.close()
    source.close()
  }
}

const openers: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
}

function openBrowser(url: string, os: NodeJS.Platform): void {
  const [program = '', ...args] = openers[os] ?? ['xdg-open']
  const warn = (): void => console.error('Cannot open a browser. Open the URL yourself.')
  spawn(program, [...args, url], { stdio: 'ignore', detached: true })
    .once('error', warn)
    .once('exit', (code) => code && warn())
    .unref()
}
