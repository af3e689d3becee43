/** Creates a test cluster with `quorate up`, with its own home, its own kubeconfig and a free port. */
import { chownSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { must, type Run, type RunOptions, run } from './programs.js'

export const command = fileURLToPath(new URL('../../bin/quorate.js', import.meta.url))

export interface TestCluster {
  readonly name: string
  readonly home: string
  readonly kubeconfig: string
  /** Runs quorate with this cluster's home. Throws if it fails. */
  quorate(...args: string[]): Promise<string>
  /** Like `quorate`, but does not check the exit code. */
  tryQuorate(...args: string[]): Promise<Run>
  kubectl(...args: string[]): Promise<string>
  /** kubectl with a manifest on standard input. */
  kubectlWith(input: string, ...args: string[]): Promise<string>
  tryKubectl(args: readonly string[], options?: RunOptions): Promise<Run>
  remove(): Promise<void>
}

export function upCluster(name: string, ...flags: string[]): Promise<TestCluster> {
  return upClusterAs({ prefix: [], owner: process.getuid?.() ?? 0 }, name, ...flags)
}

export interface TestUser {
  /** The command prefix that runs a program as this user. */
  readonly prefix: readonly string[]
  readonly owner: number
}

export async function upClusterAs(user: TestUser, name: string, ...flags: string[]): Promise<TestCluster> {
  const home = mkdtempSync(join(tmpdir(), `quorate-${name}-`))
  if (user.owner !== process.getuid?.()) chownSync(home, user.owner, user.owner)
  const cluster = clusterIn(home, name, user.prefix)
  try {
    await cluster.quorate('up', name, '--api-port=0', ...flags)
  } catch (error) {
    await cluster.tryQuorate('delete', name)
    rmSync(home, { recursive: true, force: true })
    throw error
  }
  return cluster
}

/** Returns a handle for the cluster in a Quorate home that also contains its kubeconfig. */
export function clusterIn(home: string, name: string, prefix: readonly string[] = []): TestCluster {
  const kubeconfig = join(home, 'kubeconfig')
  const env = { QUORATE_HOME: home, KUBECONFIG: kubeconfig, HOME: home }
  const [program, ...start] = [...prefix, process.execPath, command]
  const quorate = (args: readonly string[]) => run(program, [...start, ...args], { env, timeoutMs: 120_000 })
  const cluster: TestCluster = {
    name,
    home,
    kubeconfig,
    quorate: (...args) => must(program, [...start, ...args], { env, timeoutMs: 280_000 }),
    tryQuorate: (...args) => quorate(args),
    kubectl: (...args) => must('kubectl', args, { env, timeoutMs: 120_000 }),
    kubectlWith: (input, ...args) => must('kubectl', args, { env, input, timeoutMs: 120_000 }),
    tryKubectl: (args, options) => run('kubectl', args, { ...options, env: { ...env, ...options?.env } }),
    async remove() {
      await cluster.quorate('delete', name)
      rmSync(home, { recursive: true, force: true })
    },
  }
  return cluster
}
