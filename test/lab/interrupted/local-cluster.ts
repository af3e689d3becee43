/** A local cluster whose commands a test can kill. It reads /proc, so it needs Linux. */
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, vi } from 'vitest'
import { readIfPresent } from '../../../src/base/node/files.js'
import { clusterIn, command, type TestCluster } from '../../support/cluster.js'
import { run } from '../../support/programs.js'

const preload = fileURLToPath(new URL('local-preload.cjs', import.meta.url))
export const soon = { timeout: 60_000, interval: 100 }
export const upSmallest = ['up', 'dev', '--control-planes=1', '--workers=0', '--wait=4m']

/** Returns the handle of the cluster "dev", which does not exist yet. The test fails if any process outlives it. */
export function clusterForTest(): TestCluster {
  const cluster = clusterIn(mkdtempSync(join(tmpdir(), 'quorate-killed-')), 'dev')
  onTestFinished(async () => {
    await cluster.remove()
    await expectProcesses(cluster, [])
  }, 180_000)
  return cluster
}

/** Returns the side effect after which the command was killed, or undefined if it succeeded. local-preload.cjs names the effects. */
export async function runUntil(
  { home, kubeconfig }: TestCluster,
  args: readonly string[],
  at: RegExp,
  notAt: readonly string[] = [],
): Promise<string | undefined> {
  const env = { QUORATE_HOME: home, KUBECONFIG: kubeconfig, HOME: home, KILL_AT: at.source, KILL_NOT_AT: JSON.stringify(notAt) }
  const { code, stderr } = await run(process.execPath, ['--require', preload, command, ...args], { env, timeoutMs: 600_000 })
  const effect = /^killed after: (.*)$/m.exec(stderr)?.[1]
  expect(code, stderr).toBe(effect ? null : 0)
  return effect
}

export async function killAfter(cluster: TestCluster, at: RegExp, ...args: string[]): Promise<void> {
  expect(await runUntil(cluster, args, at), `the effect ${at} of ${args.join(' ')}`).toBeDefined()
}

function procFile(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch {
    // The process has exited, or belongs to another user.
    return ''
  }
}

/** Finds the processes without the cluster's records. Those that never had one, such as etcd, are named by their command line. */
export function processesOf({ home }: TestCluster): { name: string; commandLine: string }[] {
  return readdirSync('/proc').flatMap((pid) => {
    const commandLine = procFile(pid, 'cmdline')
    if (!commandLine.includes(home)) return []
    const record = /QUORATE_RUN_RECORD=([^\0]+)/.exec(procFile(pid, 'environ'))?.[1]
    return [{ name: record ? basename(record, '.json') : commandLine, commandLine }]
  })
}

/** It waits, because a process whose command was killed before recording it exits only after a delay. */
export function expectProcesses(cluster: TestCluster, names: readonly string[]): Promise<void> {
  return vi.waitFor(
    () =>
      expect(
        processesOf(cluster)
          .map(({ name }) => name)
          .sort(),
      ).toEqual(names),
    soon,
  )
}

/** Checks that cluster.json, the API and the load balancer agree on the nodes. */
export async function expectNodes(cluster: TestCluster, names: readonly string[]): Promise<void> {
  const { controlPlanes, workers } = JSON.parse(readFileSync(join(cluster.home, 'clusters/dev/cluster.json'), 'utf8'))
  expect([...controlPlanes, ...workers].map(({ name }) => name)).toEqual(names)
  expect(await cluster.kubectl('get', 'nodes', '-o=jsonpath={.items[*].metadata.name}')).toBe(names.join(' '))
  const { pid } = JSON.parse(readFileSync(join(cluster.home, 'clusters/dev/run/lb.json'), 'utf8'))
  expect(procFile(pid, 'cmdline').match(/cp-\d(?==)/g)).toEqual(names.filter((name) => name.startsWith('cp-')))
}

export function expectDeleted({ home, kubeconfig }: TestCluster): void {
  // The lock of a killed command stays until the next command for that cluster takes it over.
  expect(readdirSync(join(home, 'clusters')).filter((name) => !name.startsWith('.dev.lock'))).toEqual([])
  expect(readIfPresent(kubeconfig) ?? '').not.toContain('quorate-dev')
}

export async function writeNote(cluster: TestCluster, note: string): Promise<void> {
  await cluster.kubectl('annotate', '--overwrite', 'namespace/default', `note=${note}`)
}

export function readNote(cluster: TestCluster): Promise<string> {
  return cluster.kubectl('get', 'namespace/default', '-o=jsonpath={.metadata.annotations.note}')
}

/** Saves a snapshot in which the note is "saved", and returns the arguments that restore it. */
export async function saveNote(cluster: TestCluster): Promise<string[]> {
  const file = join(cluster.home, 'snapshot.db')
  await writeNote(cluster, 'saved')
  await cluster.quorate('etcd', 'snapshot', 'save', file, '-c', 'dev')
  return ['etcd', 'snapshot', 'restore', file, '-c', 'dev', '--force']
}

/** Saves a source with an exported object and a manifest, and returns the arguments that copy it. */
export function saveSource({ home }: TestCluster): string[] {
  const file = join(home, 'source.json')
  const items = [{ name: 'exported', uid: 'uid-1' }, { name: 'manifest' }].map((metadata) => ({ metadata }))
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'NamespaceList', items }))
  return [...upSmallest, `--from=${file}`]
}

export async function expectWholeCopy(cluster: TestCluster): Promise<void> {
  await cluster.kubectl('get', 'namespace/exported', 'namespace/manifest')
  expect(await cluster.quorate('list')).toContain('Running')
}
