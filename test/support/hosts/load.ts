/**
 * Clients that write through the load balancer while a test breaks things (load.mjs).
 *
 *     const load = await startLoad(fabric, cluster.kubeconfig, 'upgrade')
 *     ...
 *     const { acknowledged, failures, longestMs } = await load.stop()
 */
import { once } from 'node:events'
import { join } from 'node:path'
import type { AdmCluster } from './adm-cluster.js'
import type { Fabric } from './hosts.js'

export interface LoadReport {
  /** The names of the ConfigMaps in the default namespace whose creation was acknowledged. */
  readonly acknowledged: readonly string[]
  /** The requests that failed. Each was retried until it succeeded. */
  readonly failures: readonly { readonly name: string; readonly fault: string; readonly at: string }[]
  /** The longest that a client waited for one write, with all its tries. */
  readonly longestMs: number
}

/** Returns after the first write, so that the load is running when the test breaks something. */
export async function startLoad(
  fabric: Pick<Fabric, 'spawn'>,
  kubeconfig: string,
  prefix: string,
): Promise<{ stop(): Promise<LoadReport> }> {
  const child = fabric.spawn([process.execPath, join(import.meta.dirname, 'load.mjs'), kubeconfig, prefix])
  let [stdout, stderr] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  const closed = once(child, 'close')
  await Promise.race([once(child.stdout, 'data'), closed])
  if (stdout === '') throw new Error(`the load did not start: ${stderr}`)
  return {
    async stop() {
      child.kill('SIGTERM')
      await closed
      if (stdout.trim() === '') throw new Error(`the load has failed: ${stderr}`)
      return JSON.parse(stdout) as LoadReport
    },
  }
}

/** Returns the acknowledged writes that the cluster does not have. */
export async function lostWrites(cluster: Pick<AdmCluster, 'kubectl'>, { acknowledged }: LoadReport): Promise<string[]> {
  const stored = new Set((await cluster.kubectl('get', 'configmaps', '-o', 'name')).split('\n'))
  return acknowledged.filter((name) => !stored.has(`configmap/${name}`))
}
