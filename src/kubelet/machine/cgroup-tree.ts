import { mkdir, readFile, readdir, rmdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { parseMountInfo } from '../../base/mount-info.js'
import { cpuWeight, type Limits } from '../cgroups/limits.js'
import { readKernelFile } from './kernel-file.js'

/**
 * Manages cgroups v1 and v2 (KEP-2254) through the file system. A cgroup is named by its path from the root. Creation and removal are
 * idempotent.
 */
export interface MemoryOfGroup {
  readonly usage: number
  /** The usage minus the inactive page cache. */
  readonly workingSet: number
  /** Infinity means unlimited. */
  readonly limit: number
}

/** The cgroup v1 controllers in which a pod's cgroup is created. */
const v1Controllers = ['cpu', 'cpuacct', 'cpuset', 'memory', 'pids', 'hugetlb', 'blkio', 'devices', 'freezer', 'name=systemd'] as const
const v2Controllers = ['cpuset', 'cpu', 'io', 'memory', 'hugetlb', 'pids'] as const
/** cgroup v1 reports "unlimited" as a value above this one. */
const unlimited = 2 ** 62

export class CgroupTree {
  readonly version: 1 | 2
  /** The mount point of each controller. cgroup v2 has a single entry. */
  readonly #mounts: ReadonlyMap<string, string>

  constructor(version: 1 | 2, mounts: ReadonlyMap<string, string>) {
    this.version = version
    this.#mounts = mounts
  }

  /** Finds the mounted hierarchies. It chooses v2 if the unified hierarchy has the memory controller, or is the only one. */
  static async open(proc = '/proc'): Promise<CgroupTree> {
    const mounts = parseMountInfo(await readFile(`${proc}/self/mountinfo`, 'utf8').catch(() => ''))
    const unified = mounts.find(({ type }) => type === 'cgroup2')?.path
    const controllers = unified ? (readKernelFile(join(unified, 'cgroup.controllers')) ?? '') : ''
    const hasV1 = mounts.some(({ type }) => type === 'cgroup')
    if (unified && (!hasV1 || controllers.split(/\s+/).includes('memory'))) return new CgroupTree(2, new Map([['', unified]]))
    const found = new Map<string, string>()
    // The name of a v1 mount point lists its controllers, as in "cpu,cpuacct".
    for (const { type, path, source } of mounts) {
      if (type !== 'cgroup') continue
      for (const name of path.slice(path.lastIndexOf('/') + 1).split(',')) found.set(name === 'systemd' ? 'name=systemd' : name, path)
      if (source.startsWith('name=')) found.set(source, path)
    }
    return new CgroupTree(1, found)
  }

  async create(path: string, limits: Limits = {}): Promise<void> {
    if (this.version === 2) await this.#createV2(path)
    else await this.#createV1(path)
    await this.limit(path, limits)
  }

  async limit(path: string, limits: Limits): Promise<void> {
    for (const [controller, file, value] of this.version === 2 ? v2Files(limits) : v1Files(limits)) {
      const place = this.place(controller, path)
      if (place) await writeFile(join(place, file), value).catch(ignoreMissing)
    }
  }

  /** Removes a cgroup recursively. Rejects if it still contains processes. */
  async remove(path: string): Promise<void> {
    for (const place of new Set(this.#places(path))) await removeBelow(place)
  }

  async exists(path: string): Promise<boolean> {
    const place = this.place('memory', path)
    return place !== undefined && (await readdir(place).catch(() => undefined)) !== undefined
  }

  /** Returns the names of the child cgroups. */
  async children(path: string): Promise<string[]> {
    const place = this.place('memory', path)
    const entries = place ? await readdir(place, { withFileTypes: true }).catch(() => []) : []
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
  }

  memory(path: string): MemoryOfGroup | undefined {
    const place = this.place('memory', path)
    if (!place) return undefined
    const [usageFile, limitFile, inactive] =
      this.version === 2
        ? ['memory.current', 'memory.max', 'inactive_file']
        : ['memory.usage_in_bytes', 'memory.limit_in_bytes', 'total_inactive_file']
    const [current, limit, statistics] = [usageFile, limitFile, 'memory.stat'].map((file) => readKernelFile(join(place, file)))
    const usage = current ?? usageOfRoot(statistics)
    if (usage === undefined) return undefined
    const cached = Number(new RegExp(`^${inactive} (\\d+)`, 'm').exec(statistics ?? '')?.[1] ?? 0)
    const bound = limit === undefined || limit.trim() === 'max' ? Number.POSITIVE_INFINITY : Number(limit)
    return {
      usage: Number(usage),
      workingSet: Math.max(0, Number(usage) - cached),
      limit: bound >= unlimited ? Number.POSITIVE_INFINITY : bound,
    }
  }

  /** CPU time used so far. */
  cpuNanoseconds(path: string): number | undefined {
    if (this.version === 1) {
      const place = this.place('cpuacct', path)
      const usage = place && readKernelFile(join(place, 'cpuacct.usage'))
      return usage === undefined ? undefined : Number(usage)
    }
    const place = this.place('', path)
    const micros = /^usage_usec (\d+)/m.exec((place && readKernelFile(join(place, 'cpu.stat'))) ?? '')?.[1]
    return micros === undefined ? undefined : Number(micros) * 1_000
  }

  processes(path: string): { readonly current: number; readonly limit: number | undefined } | undefined {
    const place = this.place('pids', path)
    const current = place && readKernelFile(join(place, 'pids.current'))
    if (!place || current === undefined) return undefined
    const max = readKernelFile(join(place, 'pids.max'))?.trim()
    return { current: Number(current), limit: max === undefined || max === 'max' ? undefined : Number(max) }
  }

  /** Returns a cgroup's directory, or undefined if the controller is not mounted. cgroup v2 ignores `controller`. */
  place(controller: string, path: string): string | undefined {
    const mount = this.#mounts.get(this.version === 2 ? '' : controller)
    return mount === undefined ? undefined : join(mount, path)
  }

  #places(path: string): string[] {
    return [...this.#mounts.values()].map((mount) => join(mount, path))
  }

  async #createV1(path: string): Promise<void> {
    for (const controller of v1Controllers) {
      const place = this.place(controller, path)
      if (!place) continue
      await mkdir(place, { recursive: true })
      if (controller === 'cpuset') await seedCpuset(this.#mounts.get('cpuset') as string, place)
    }
  }

  /** Creates the path and enables the controllers in each ancestor's subtree_control. */
  async #createV2(path: string): Promise<void> {
    const root = this.#mounts.get('') as string
    let place = root
    for (const part of path.split('/').filter((name) => name !== '')) {
      const available = new Set((readKernelFile(join(place, 'cgroup.controllers')) ?? '').trim().split(/\s+/))
      for (const controller of v2Controllers)
        if (available.has(controller)) await writeFile(join(place, 'cgroup.subtree_control'), `+${controller}`).catch(() => undefined)
      place = join(place, part)
      await mkdir(place, { recursive: true })
    }
  }
}

/** The root cgroup of v2 has no memory.current. As upstream, its usage is the anonymous memory plus the page cache in memory.stat. */
function usageOfRoot(statistics = ''): number | undefined {
  const [anonymous, cache] = [/^anon (\d+)/m, /^file (\d+)/m].map((field) => field.exec(statistics)?.[1])
  return anonymous === undefined || cache === undefined ? undefined : Number(anonymous) + Number(cache)
}

/** Copies the parent's CPUs and memory nodes from the top down, because no process can join an empty cpuset. */
async function seedCpuset(root: string, place: string): Promise<void> {
  if (place === root) return
  await seedCpuset(root, dirname(place))
  for (const file of ['cpuset.cpus', 'cpuset.mems']) {
    if (readKernelFile(join(place, file))?.trim() !== '') continue
    await writeFile(join(place, file), readKernelFile(join(dirname(place), file)) ?? '')
  }
}

function v1Files({ cpuShares, cpuQuotaUs, cpuPeriodUs, memoryBytes, processes }: Limits): [string, string, string][] {
  const files: [string, string, string][] = []
  if (cpuShares !== undefined) files.push(['cpu', 'cpu.shares', String(cpuShares)])
  if (cpuPeriodUs !== undefined) files.push(['cpu', 'cpu.cfs_period_us', String(cpuPeriodUs)])
  if (cpuQuotaUs !== undefined) files.push(['cpu', 'cpu.cfs_quota_us', String(cpuQuotaUs)])
  if (memoryBytes !== undefined) files.push(['memory', 'memory.limit_in_bytes', String(memoryBytes)])
  if (processes !== undefined) files.push(['pids', 'pids.max', processes < 0 ? 'max' : String(processes)])
  return files
}

function v2Files({ cpuShares, cpuQuotaUs, cpuPeriodUs = 100_000, memoryBytes, processes }: Limits): [string, string, string][] {
  const files: [string, string, string][] = []
  if (cpuShares !== undefined) files.push(['cpu', 'cpu.weight', String(cpuWeight(cpuShares))])
  if (cpuQuotaUs !== undefined) files.push(['cpu', 'cpu.max', `${cpuQuotaUs < 0 ? 'max' : cpuQuotaUs} ${cpuPeriodUs}`])
  if (memoryBytes !== undefined) files.push(['memory', 'memory.max', memoryBytes < 0 ? 'max' : String(memoryBytes)])
  if (processes !== undefined) files.push(['pids', 'pids.max', processes < 0 ? 'max' : String(processes)])
  return files
}

async function removeBelow(place: string): Promise<void> {
  const entries = await readdir(place, { withFileTypes: true }).catch(() => undefined)
  if (!entries) return
  for (const entry of entries) if (entry.isDirectory()) await removeBelow(join(place, entry.name))
  await rmdir(place).catch(ignoreMissing)
}

/** Ignores an unsupported controller or a cgroup that was removed concurrently. */
function ignoreMissing(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT' && error.code !== 'EACCES' && error.code !== 'EPERM') throw error
}
