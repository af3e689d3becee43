/** Runs one script with kind's command line, and measures it by the same rules for kind and for Quorate. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Cgroups, inCgroups } from '../../src/local/linux/namespaces/cgroups.js'
import { busyboxImage } from '../../test/support/hosts/images.js'
import { must, type RunOptions } from '../../test/support/programs.js'
import { accountingGroup, groupCpuSeconds, measureUsage } from '../lab/usage.js'
import { clock, secondsSince, total } from '../processes.js'
import type { Figures } from '../report.js'
import type { KindRow } from './rows.js'

export interface Tool {
  /** The command that stands for `kind`. */
  readonly command: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** The fields of kind's configuration file. */
  readonly config: object
}

const name = 'bench'
const image = 'localhost/bench:1'
/** Quorate's first run builds the node image. */
const timeoutMs = 30 * 60_000

const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    serviceAccountName: name,
    tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }],
    containers: [{ name, image, imagePullPolicy: 'Never', command: ['httpd', '-f', '-h', '/etc'] }],
  },
}
/** The default ServiceAccount may not exist yet when kind returns. */
const serviceAccount = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } }

/** Returns the figures of a new cluster, which it then deletes. `engine` has the engine's processes and its containers. */
export async function kindRound(tool: Tool, engine: Cgroups, idleSeconds: number): Promise<Figures<KindRow>> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-bench-kind-'))
  const [config, archive] = [join(home, 'kind.yaml'), join(home, 'image.tar')]
  writeFileSync(config, JSON.stringify({ apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', ...tool.config }))
  writeFileSync(archive, busyboxImage(image))
  const options = { env: { ...tool.env, QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig'), KUBECACHEDIR: home }, timeoutMs }
  // The processes that a tool leaves outside its containers stay in the cgroup of its commands.
  const commands = new Cgroups(home)
  commands.create()
  const outside = accountingGroup(commands)
  const [program = '', ...prefix] = [...inCgroups([outside]), ...tool.command]
  const kind = (...args: string[]): Promise<string> => must(program, [...prefix, ...args, '--name', name], options)
  const groups = [outside, accountingGroup(engine)]
  const cpuSeconds = (): number => total(groups, groupCpuSeconds)
  try {
    await clock.sleep((idleSeconds * 1000) / 4)
    const emptyEngine = await measureUsage(groups, idleSeconds / 4)
    const cpuBefore = cpuSeconds()
    const startedAtMs = clock.monotonic()
    await kind('create', 'cluster', '--config', config)
    const created = secondsSince(startedAtMs)
    await kind('load', 'image-archive', archive)
    await startPod(options)
    await callPod(options)
    const start = { created, answer: secondsSince(startedAtMs), cpuTime: cpuSeconds() - cpuBefore }
    await clock.sleep(idleSeconds * 1000)
    const idle = await measureUsage(groups, idleSeconds)
    // A cluster whose components have crashed would look cheap.
    await must('kubectl', ['wait', 'nodes,pods', '--all', '--all-namespaces', '--for=condition=Ready', '--timeout=2m'], options)
    return { ...start, memory: idle.memory - emptyEngine.memory, cpu: idle.cpu - emptyEngine.cpu }
  } finally {
    await kind('delete', 'cluster')
    await commands.remove(clock)
    rmSync(home, { recursive: true })
  }
}

async function startPod(options: RunOptions): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [serviceAccount, pod] })
  await must('kubectl', ['create', '--validate=false', '--filename=-'], { ...options, input })
  await must('kubectl', ['wait', `pod/${name}`, '--for=condition=Ready', '--timeout=5m'], options)
}

async function callPod(options: RunOptions): Promise<void> {
  const response = await must('kubectl', ['exec', name, '--', 'sh', '-c', 'wget -qO- "http://$(hostname -i)/hostname"'], options)
  if (response.trim() !== name) throw new Error(`the pod responded with "${response}" instead of its name`)
}
