/** Tests `quorate up` end to end: its nodes, status and logs, and recovery from a broken manifest. */
import { readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { readStatus } from '../support/cluster-reads.js'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

interface Status {
  readonly state: string
  readonly nodes: readonly { name: string; ready?: boolean; machine: string }[]
  readonly components: readonly { name: string; node: string; state: string; ready: boolean; message?: string }[]
  readonly processes: readonly { name: string; pid?: number }[]
}

const soon = { timeout: 60_000, interval: 250 }

describe.skipIf(!isOnPath('kubectl'))('quorate up (skipped without kubectl)', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await upCluster('up')
  })
  afterAll(async () => cluster?.remove())

  const status = async () => JSON.parse(await cluster.quorate('status', 'up', '-o', 'json')) as Status
  const clusterDir = () => join(cluster.home, 'clusters/up')
  const manifest = (node: string, component: string) => join(clusterDir(), 'nodes', node, 'etc/kubernetes/manifests', `${component}.yaml`)

  /** Waits for a state of the scheduler on cp-2, and checks that the command reports it. */
  async function expectScheduler(state: object): Promise<void> {
    const expected = expect.objectContaining({ name: 'kube-scheduler', node: 'cp-2', ...state })
    await vi.waitFor(async () => {
      expect((await readStatus(cluster)).components).toContainEqual(expected)
      // A component that keeps crashing can change its state between the two reads.
      expect((await status()).components).toContainEqual(expected)
    }, soon)
  }

  it('has three control planes and two workers, all Ready, no workload on a control plane', async () => {
    const nodes = (await cluster.kubectl('get', 'nodes', '--no-headers')).trim().split('\n')
    const fields = nodes.map((line) => line.split(/\s+/).slice(0, 3).join(' '))
    expect(fields).toEqual([
      ...['cp-1', 'cp-2', 'cp-3'].map((name) => `${name} Ready control-plane`),
      ...['worker-1', 'worker-2'].map((name) => `${name} Ready <none>`),
    ])
    const taints = await cluster.kubectl(
      'get',
      'node',
      'cp-1',
      '-o',
      'jsonpath={.spec.taints[?(@.key=="node-role.kubernetes.io/control-plane")].effect}',
    )
    expect(taints).toBe('NoSchedule')
  })

  it('ends with one line about what is simulated and not replicated, except with -o json', async () => {
    expect(await cluster.quorate('up', 'up')).toMatch(/\nNote: pods are simulated.* single processes.*--runtime cri.*--etcd stacked.*\n$/)
    const { stdout, stderr } = await cluster.tryQuorate('up', 'up', '-o', 'json')
    expect(JSON.parse(stdout)).toMatchObject({ name: 'up', created: false })
    expect(stdout + stderr).not.toContain('simulated')
  })

  it('shows the static pods of each control plane, and their logs', async () => {
    const expected = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].flatMap((name) =>
      ['cp-1', 'cp-2', 'cp-3'].map((node) => `${name}-${node}`),
    )
    await vi.waitFor(async () => {
      const pods = await cluster.kubectl(
        'get',
        'pods',
        '-n',
        'kube-system',
        '--no-headers',
        '-o',
        'custom-columns=N:.metadata.name,R:.status.containerStatuses[0].ready',
      )
      expect(
        pods
          .trim()
          .split('\n')
          .map((line) => line.split(/\s+/).join(' ')),
      ).toEqual(expected.map((name) => `${name} true`))
    }, soon)
    expect(await cluster.kubectl('logs', 'kube-apiserver-cp-2', '-n', 'kube-system')).toContain('Serving securely')
    expect(await cluster.quorate('logs', 'kube-apiserver/cp-2', '-c', 'up')).toContain('Serving securely')
  })

  it('merges its context and keeps its files from other users', async () => {
    expect((await cluster.kubectl('config', 'current-context')).trim()).toBe('quorate-up')
    const open = (dir: string): string[] =>
      readdirSync(dir, { withFileTypes: true, recursive: true })
        .filter((entry) => entry.name.endsWith('.key') && (modeOf(join(entry.parentPath, entry.name)) & 0o77) !== 0)
        .map(({ name }) => name)
    expect(open(clusterDir())).toEqual([])
    expect(modeOf(clusterDir()) & 0o777).toBe(0o700)
  })

  it('reports why a component with a broken manifest is down, and restarts it once that is fixed', async () => {
    const file = manifest('cp-2', 'kube-scheduler')
    const good = readFileSync(file, 'utf8')
    replace(file, good.replace('- --leader-elect=true', '- --leader-elect=true\n    - --no-such-flag=1'))
    await expectScheduler({ ready: false, message: expect.stringContaining('unknown flag: --no-such-flag') })
    expect(await cluster.quorate('logs', 'kube-scheduler/cp-2', '-c', 'up')).toContain('unknown flag: --no-such-flag')
    // `quorate status` queries the node directly, so the mirror pod can lag behind it.
    const states = 'jsonpath={.status.containerStatuses[0].state}{.status.containerStatuses[0].lastState}'
    await vi.waitFor(async () => {
      const pod = await cluster.kubectl('get', 'pod', 'kube-scheduler-cp-2', '-n', 'kube-system', '-o', states)
      expect(pod).toMatch(/Error|CrashLoopBackOff/)
    }, soon)
    replace(file, good)
    await expectScheduler({ state: 'Running', ready: true })
  }, 120_000)

  it('powers a simulated worker off and on', async () => {
    await cluster.quorate('kill', 'worker-2', '-c', 'up')
    expect((await status()).nodes.find(({ name }) => name === 'worker-2')?.machine).toBe('off')
    await cluster.quorate('start', 'worker-2', '-c', 'up')
    expect((await status()).nodes.find(({ name }) => name === 'worker-2')?.machine).toBe('on')
  })

  it('adds and removes nodes', async () => {
    expect(await cluster.quorate('node', 'add', '--count', '2', '-c', 'up')).toContain('worker-3, worker-4')
    expect(await cluster.kubectl('get', 'node', 'worker-4', '--no-headers')).toMatch(/ Ready /)
    await cluster.quorate('node', 'remove', 'worker-4', '-c', 'up')
    expect((await cluster.tryKubectl(['get', 'node', 'worker-4'])).stderr).toContain('NotFound')
  })

  it('restarts after down, and leaves nothing after delete', async () => {
    await cluster.quorate('down', 'up')
    const stopped = await status()
    expect(stopped.state).toBe('Down')
    expect(stopped.processes.every(({ pid }) => pid === undefined)).toBe(true)
    await cluster.quorate('up', 'up')
    const { processes, state } = await status()
    expect(state).toBe('Running')
    await cluster.quorate('delete', 'up')
    for (const { name, pid } of processes) expect(isAlive(pid), `${name} has ended`).toBe(false)
    expect(readFileSync(cluster.kubeconfig, 'utf8')).not.toContain('quorate-up')
    expect(JSON.parse(await cluster.quorate('list', '-o', 'json'))).toEqual([])
  }, 120_000)
})

/** Replaces a file atomically, as an editor does. */
function replace(file: string, text: string): void {
  writeFileSync(`${file}.new~`, text, { mode: 0o600 })
  renameSync(`${file}.new~`, file)
}

function modeOf(path: string): number {
  return statSync(path).mode
}

/** A zombie process does not count as alive. */
function isAlive(pid: number | undefined): boolean {
  if (pid === undefined) return false
  try {
    process.kill(pid, 0)
  } catch {
    return false
  }
  return process.platform !== 'linux' || !/^\d+ \(.*\) Z/s.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
}
