/** Creates and deletes the lab of one side. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { localContext } from '../../src/cli/local/context.js'
import { clusterPaths } from '../../src/local/home/paths.js'
import type { Host } from '../../src/local/providers/hosts/driver.js'
import { type Lab, openLab } from '../../src/local/providers/hosts/lab.js'
import { must } from '../../test/support/programs.js'
import { command } from '../processes.js'
import { adminKubeconfig, memberStatus } from './control-plane.js'

export interface Side {
  /** The port of the API at the virtual IP. */
  readonly port: number
  /** Additional flags for `quorate up`, and its standard input. */
  readonly flags: readonly string[]
  readonly input?: string
  /** Creates the cluster, if `up` does not. */
  readonly install?: (lab: Lab, signal: AbortSignal) => Promise<void>
  /** Throws while the side's own parts are still recovering from a fault. */
  readonly checkSettled?: (lab: Lab, holder: Host) => Promise<void>
}

export interface RunningSide extends Side {
  readonly lab: Lab
  readonly kubeconfig: string
  readonly signal: AbortSignal
}

const name = 'outages'
const timeoutMs = 10 * 60_000

/** Returns an ordinary lab, whose hosts have this etcd binary instead of the machine's. */
export function quorateSide(etcd: string): Side {
  const node = { role: 'control-plane', extraMounts: [{ hostPath: etcd, containerPath: '/usr/local/bin/etcd', readOnly: true }] }
  const config = { apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', nodes: [node, node, node] }
  return { port: 6443, flags: ['--distribution=quorate', '--config=-'], input: JSON.stringify(config) }
}

async function checkEtcd(host: Host, etcd: string): Promise<void> {
  const { version } = await memberStatus(host)
  if (!(await must(etcd, ['--version'])).includes(`etcd Version: ${version}\n`))
    throw new Error(`the sides are not comparable, because ${host.name} runs etcd ${version} instead of ${etcd}`)
}

/** Returns the result of `work` on a new lab, which must run the binary `etcd`. */
export async function withSide<T>(side: Side, etcd: string, signal: AbortSignal, work: (running: RunningSide) => Promise<T>): Promise<T> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-bench-outages-'))
  const options = { env: { QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig') }, input: side.input ?? '', timeoutMs }
  console.error(`Creating a lab in QUORATE_HOME=${home}`)
  try {
    await must(process.execPath, [command, 'up', name, '--driver=namespaces', '--offline', ...side.flags], options)
    const lab = openLab({ ...localContext(), home, launcher: { node: process.execPath, entry: resolve(command) } }, name)
    await side.install?.(lab, signal)
    await checkEtcd(lab.host('cp-1'), etcd)
    const kubeconfig = join(home, 'admin.conf')
    writeFileSync(kubeconfig, await lab.host('cp-1').read(adminKubeconfig), { mode: 0o600 })
    return await work({ ...side, lab, kubeconfig, signal })
  } finally {
    if (existsSync(clusterPaths(home, name).dir)) await must(process.execPath, [command, 'delete', name], options)
    rmSync(home, { recursive: true, force: true })
  }
}
