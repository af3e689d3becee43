/**
 * Clients that write through the load balancer while a test breaks things (load.mjs).
 *
 *     const load = startLoad(fabric, cluster.kubeconfig, 'upgrade')
 *     ...
 *     const { acknowledged, failures, longestMs } = await load.stop()
 */
import { join } from 'node:path'
import type { Fabric } from './hosts.js'

export interface LoadReport {
  /** The names of the ConfigMaps in the default namespace whose creation was acknowledged. */
  readonly acknowledged: readonly string[]
  /** The requests that failed. Each was retried until it succeeded. */
  readonly failures: readonly { readonly name: string; readonly fault: string; readonly at: string }[]
  /** The longest that a client waited for one write, with all its tries. */
  readonly longestMs: number
}

export function startLoad(fabric: Pick<Fabric, 'spawn'>, kubeconfig: string, prefix: string): { stop(): Promise<LoadReport> } {
  const child = fabric.spawn([process.execPath, join(import.meta.dirname, 'load.mjs'), kubeconfig, prefix])
  let [stdout, stderr] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  const closed = new Promise<void>((resolve) => child.once('close', () => resolve()))
  return {
    async stop() {
      child.kill('SIGTERM')
      await closed
      if (stdout === '') throw new Error(`the load has ended: ${stderr}`)
      return JSON.parse(stdout) as LoadReport
    },
  }
}
