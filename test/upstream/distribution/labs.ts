/** Creates the upstream labs of the tests. Their commands get long time limits, because kubeadm waits for each component in turn. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import type { Node } from '../../../src/api/types/core-v1.js'
import type { E2eReport } from '../../../src/e2e/e2e.js'
import { clusterIn, command, type TestCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { must } from '../../support/programs.js'
import { upstreamEnvironment } from './releases.js'

export const timeoutMs = 1_800_000
export const soon = { timeout: 300_000, interval: 2_000 }

export interface TestLab extends TestCluster {
  /** Runs a shell script on a node. */
  ssh(node: string, script: string): Promise<string>
}

/** Returns the flags that select a minor version, such as 1.34. */
export function releaseFlags(minor: string): string[] {
  const directory = upstreamEnvironment(minor).QUORATE_KUBERNETES_DIR
  return [directory ? `--kubernetes-dir=${directory}` : `--kubernetes-version=${minor}`]
}

/** The lab does not exist until the test runs `up`. */
export function labNamed(name: string): TestLab {
  const missing = missingForHosts('kubectl')
  if (missing) throw new Error(`cannot test upstream labs, because this machine ${missing}`)
  const cluster = clusterIn(mkdtempSync(join(tmpdir(), `quorate-${name}-`)), name)
  const env = { QUORATE_HOME: cluster.home, KUBECONFIG: cluster.kubeconfig }
  const quorate = (...args: string[]) => must(process.execPath, [command, ...args], { env, timeoutMs })
  return {
    ...cluster,
    quorate,
    ssh: (node, script) => quorate('ssh', node, '--', 'sh', '-ec', script),
    remove: async () => (process.env.KEEP ? console.log(`Kept the lab in QUORATE_HOME=${cluster.home}`) : cluster.remove()),
  }
}

export function upLab(lab: TestLab, minor: string, ...flags: string[]): Promise<string> {
  return lab.quorate('up', lab.name, '--runtime=hosts', '--api-port=0', ...releaseFlags(minor), ...flags)
}

/** Returns each node's kubelet version by the node's name. */
export async function kubeletVersions(lab: TestLab): Promise<Record<string, string | undefined>> {
  const { items }: { items: Node[] } = JSON.parse(await lab.kubectl('get', 'nodes', '-o', 'json'))
  return Object.fromEntries(items.map(({ metadata, status }) => [metadata.name, status?.nodeInfo?.kubeletVersion]))
}

export async function untilSettled(lab: TestLab): Promise<void> {
  await vi.waitFor(async () => {
    await lab.kubectl('wait', '--for=condition=Ready', 'nodes', '--all', '--timeout=20s')
    await lab.kubectl('rollout', 'status', '-n', 'kube-system', 'deployments,daemonsets', '--timeout=20s')
  }, soon)
}

/** A skipped check counts as a failure. */
export async function expectE2ePasses(lab: TestLab): Promise<void> {
  const { checks }: E2eReport = JSON.parse(await lab.quorate('e2e', '-o', 'json'))
  expect(checks.length).toBeGreaterThan(10)
  expect(checks.filter(({ status }) => status !== 'passed')).toEqual([])
}
