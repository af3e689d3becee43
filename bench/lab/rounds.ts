/** Measures the start and the idle cost of a new lab, by the same rules for every side. NODES sets the size, and IDLE_SECONDS the waits. */
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { clusterPaths } from '../../src/local/home/paths.js'
import { Cgroups, inCgroups } from '../../src/local/linux/namespaces/cgroups.js'
import { fabricDirectory } from '../../src/local/providers/hosts/lab-state.js'
import { borrowed } from '../../src/local/providers/hosts/software/programs.js'
import type { ClusterStatus } from '../../src/local/status/status.js'
import { must } from '../../test/support/programs.js'
import type { Round } from '../comparison.js'
import { clock, secondsSince } from '../processes.js'
import type { Figures } from '../report.js'
import { setting } from '../settings.js'
import { bootedToReadySeconds } from './progress.js'
import { accountingGroup, measureUsage } from './usage.js'

const name = 'bench'
const nodes = setting('NODES', 5)
const idleSeconds = setting('IDLE_SECONDS', 30)
/** The first `up` installs packages or builds the node image. */
const timeoutMs = 30 * 60_000

export const labRows = {
  up: ['whole command', 's'],
  ready: ['from hosts booted to Ready', 's'],
  cpu: ['idle CPU', '% of a core'],
  memory: ['idle memory', 'MiB'],
} as const

type LabRow = keyof typeof labRows

export interface LabKind {
  /** The path of a build's bin/quorate.js. */
  readonly entry: string
  /** Additional flags for `quorate up`. */
  readonly flags?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  /** Returns the cgroups of the hosts and their network. The default finds those of the namespaces driver. */
  readonly groups?: (home: string) => string[]
}

interface RunningLab {
  /** The time and the output of `quorate up`. */
  readonly seconds: number
  readonly output: string
  /** The cgroups that contain all of the lab's processes. */
  readonly groups: readonly string[]
  readonly quorate: (...args: string[]) => Promise<string>
}

function namespaceGroups(home: string): string[] {
  const paths = clusterPaths(home, name)
  const hosts = readdirSync(paths.node('')).map((host) => paths.node(host))
  return [...hosts, join(fabricDirectory(paths), 'fabric')].map((directory) => accountingGroup(new Cgroups(directory)))
}

/** Returns the result of `work` on a new lab of `size` nodes. It then deletes the lab, so that only one runs at a time. */
async function withLab<T>(kind: LabKind, home: string, size: number, work: (lab: RunningLab) => Promise<T>): Promise<T> {
  const { entry, flags = [], groups = namespaceGroups } = kind
  const options = { env: { ...kind.env, QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig') }, timeoutMs }
  const quorate = (...args: string[]): Promise<string> => must(process.execPath, [entry, ...args], options)
  const controlPlanes = size < 3 ? 1 : 3
  const up = ['up', name, '--runtime=hosts', `--control-planes=${controlPlanes}`, `--workers=${size - controlPlanes}`, ...flags]
  // The processes outside the hosts, such as the gateway, stay in the cgroup of `up`.
  const outside = new Cgroups(home)
  outside.create()
  try {
    const [program = '', ...args] = [...inCgroups([accountingGroup(outside)]), process.execPath, entry, ...up]
    const startedAtMs = clock.monotonic()
    const output = await must(program, args, options)
    return await work({ seconds: secondsSince(startedAtMs), output, groups: [accountingGroup(outside), ...groups(home)], quorate })
  } finally {
    if (hasLab(home)) await quorate('delete', name)
    await outside.remove(clock)
  }
}

function hasLab(home: string): boolean {
  return existsSync(clusterPaths(home, name).dir)
}

async function measure({ seconds, output, groups, quorate }: RunningLab): Promise<Figures<LabRow>> {
  await clock.sleep(idleSeconds * 1000)
  const usage = await measureUsage(groups, idleSeconds)
  const { state } = JSON.parse(await quorate('status', name, '-o', 'json')) as ClusterStatus
  if (state !== 'Running') throw new Error(`the idle figures are not valid, because the lab is ${state}`)
  return { up: seconds, ready: bootedToReadySeconds(output), ...usage }
}

/** Returns a function that measures one round. It first fills the caches with a small lab, in a home that no other side uses. */
export async function labRound(side: string, kind: LabKind): Promise<Round<LabRow>> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-bench-lab-'))
  process.once('exit', () => {
    if (!hasLab(home)) rmSync(home, { recursive: true, force: true })
  })
  console.error(`${side}: filling the caches in QUORATE_HOME=${home}`)
  await withLab(kind, home, Math.min(nodes, 2), async ({ output, quorate }) => {
    const version = (await quorate('ssh', 'cp-1', '--', borrowed.node, '--version')).trim()
    console.error(`${side}: the hosts have Node.js ${version}, and were Ready ${bootedToReadySeconds(output).toFixed(1)} s after booting`)
  })
  return () => withLab(kind, home, nodes, measure)
}
