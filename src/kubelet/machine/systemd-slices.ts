import { runProgram } from '../../base/node/run-program.js'
import { scaled } from '../../base/timeout-scale.js'
import type { Limits } from '../cgroups/limits.js'
import { cpuWeight } from '../cgroups/limits.js'
import type { CgroupFiles } from '../cgroups/pod-cgroups.js'
import type { CgroupTree } from './cgroup-tree.js'

/**
 * Manages pod cgroups as transient systemd slices through busctl, for the systemd cgroup driver. systemd would revert direct writes to the
 * cgroup files.
 */
const manager = ['org.freedesktop.systemd1', '/org/freedesktop/systemd1', 'org.freedesktop.systemd1.Manager']
const timeoutMs = 25_000
const defaultPeriodUs = 100_000
/** UINT64_MAX means unlimited. */
const infinity = '18446744073709551615'

export class SystemdSlices implements CgroupFiles {
  readonly #tree: CgroupTree

  constructor(tree: CgroupTree) {
    this.#tree = tree
  }

  async create(path: string, limits: Limits = {}): Promise<void> {
    if (await this.#tree.exists(path)) return this.limit(path, limits)
    const own = ['Description', 's', 'Pods of the kubelet', 'DefaultDependencies', 'b', 'false']
    const accounting = ['CPUAccounting', 'MemoryAccounting', 'TasksAccounting'].flatMap((name) => [name, 'b', 'true'])
    const properties = [...own, ...accounting, ...sliceProperties(this.#tree.version, limits)]
    await this.#call('StartTransientUnit', 'ssa(sv)a(sa(sv))', [unitOf(path), 'replace', String(properties.length / 3), ...properties, '0'])
    await this.#appears(path)
  }

  async limit(path: string, limits: Limits): Promise<void> {
    const properties = sliceProperties(this.#tree.version, limits)
    if (properties.length === 0) return
    await this.#call('SetUnitProperties', 'sba(sv)', [unitOf(path), 'true', String(properties.length / 3), ...properties])
  }

  async remove(path: string): Promise<void> {
    if (await this.#tree.exists(path)) await this.stop(path)
  }

  /** Stops a slice and the slices in it. */
  stop(path: string): Promise<void> {
    return this.#call('StopUnit', 'ss', [unitOf(path), 'replace'])
  }

  children(path: string): Promise<string[]> {
    return this.#tree.children(path)
  }

  /** Waits for the cgroup to exist, because systemd starts a unit asynchronously. */
  async #appears(path: string): Promise<void> {
    for (let turn = 0; turn < 100 && !(await this.#tree.exists(path)); turn++) await this.#call('GetUnit', 's', [unitOf(path)])
  }

  async #call(method: string, signature: string, args: readonly string[]): Promise<void> {
    await runProgram('busctl', ['call', '--quiet', ...manager, method, signature, ...args], { timeout: scaled(timeoutMs) })
  }
}

/** Returns the name, type and value arguments for busctl. */
export function sliceProperties(version: 1 | 2, { cpuShares, cpuQuotaUs, cpuPeriodUs, memoryBytes, processes }: Limits): string[] {
  const property = (name: string, value: number | undefined) =>
    value === undefined ? [] : [name, 't', value < 0 ? infinity : String(value)]
  return [
    ...(version === 1 ? property('CPUShares', cpuShares) : property('CPUWeight', cpuShares && cpuWeight(cpuShares))),
    // systemd before version 242 rejects this property.
    ...property('CPUQuotaPeriodUSec', cpuPeriodUs === defaultPeriodUs ? undefined : cpuPeriodUs),
    ...property('CPUQuotaPerSecUSec', cpuQuotaUs && quotaPerSecond(cpuQuotaUs, cpuPeriodUs)),
    ...property(version === 1 ? 'MemoryLimit' : 'MemoryMax', memoryBytes),
    ...property('TasksMax', processes),
  ]
}

/** Rounds up to a whole percent of a CPU, as runc does. systemd stores the quota in percent, so a reload would round it down. */
function quotaPerSecond(quotaUs: number, periodUs = defaultPeriodUs): number {
  return quotaUs < 0 ? -1 : Math.ceil((quotaUs * 100) / periodUs) * 10_000
}

function unitOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}
