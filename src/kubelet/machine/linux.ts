import { existsSync } from 'node:fs'
import { readdir, stat, statfs } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import type { Observation, Signal } from '../eviction/signals.js'
import { binaryQuantity, type MachineCapacity } from '../nodes/allocatable.js'
import type { CgroupTree } from './cgroup-tree.js'
import { readKernelFile } from './kernel-file.js'

/**
 * Reads a Linux host's capacity and free resources from /proc, the root cgroup and the file systems. If the host is itself a container, the
 * limits of its root cgroup cap the capacity.
 */
export interface LinuxMachineOptions {
  /** Where /proc is mounted. */
  readonly proc?: string
  readonly sys?: string
  /** The kubelet's root directory, which identifies nodefs. */
  readonly rootDir: string
  /** Returns the image directory, or undefined if the runtime has not reported it. */
  readonly imagesDir: () => string | undefined
  readonly cgroups: CgroupTree
  /** The parent cgroup of all pods. */
  readonly podsGroup?: string
}

export class LinuxMachine {
  readonly #options: LinuxMachineOptions

  constructor(options: LinuxMachineOptions) {
    this.#options = options
  }

  async capacity(): Promise<MachineCapacity> {
    const [memory, disk, hugePages] = await Promise.all([this.memory(), this.fileSystem(this.#options.rootDir), this.#hugePages()])
    return { cpus: availableParallelism(), memoryBytes: memory.capacity, ephemeralStorageBytes: disk?.capacityBytes ?? 0, hugePages }
  }

  /** Returns memory statistics. As in cAdvisor, memory outside the working set is available, including inactive page cache. */
  async memory(): Promise<Observation & { readonly workingSet: number; readonly usage: number }> {
    const info = this.#meminfo()
    const group = this.#options.cgroups.memory('/')
    const hugePages = await this.#hugePages()
    const total = info.MemTotal ?? 0
    const limit = group?.limit ?? Number.POSITIVE_INFINITY
    const capacity = Math.min(total, limit)
    // Older kernels have no memory statistics in the root cgroup of v2.
    const workingSet = group ? group.workingSet : total - (info.MemAvailable ?? 0)
    // The root cgroup does not count reserved huge pages, which ordinary allocations cannot use. MemAvailable already excludes them.
    const reserved = group && limit >= total ? Object.values(hugePages).reduce((sum, bytes) => sum + bytes, 0) : 0
    return { capacity, workingSet, usage: group?.usage ?? workingSet, available: Math.max(0, capacity - workingSet - reserved) }
  }

  /** Returns the size and usage of all swap areas together. */
  swap(): { readonly capacity: number; readonly usage: number } {
    const [, ...areas] = (readKernelFile(`${this.#options.proc ?? '/proc'}/swaps`) ?? '').trim().split('\n')
    const total = (column: number) => areas.reduce((sum, area) => sum + Number(area.split(/\s+/)[column]) * 1_024, 0)
    return { capacity: total(2), usage: total(3) }
  }

  /** Returns whether cgroups have memory.swap.max. The root cgroup never has it, and no cgroup does without swap accounting. */
  async canLimitSwap(): Promise<boolean> {
    const { cgroups } = this.#options
    const groups = await cgroups.children('/')
    return groups.some((group) => existsSync(`${cgroups.place('memory', group)}/memory.swap.max`))
  }

  /** Profiles are loaded through securityfs, which a host that is itself a container usually lacks. */
  hasAppArmor(): boolean {
    const { sys = '/sys' } = this.#options
    return existsSync(`${sys}/kernel/security/apparmor`) && readKernelFile(`${sys}/module/apparmor/parameters/enabled`)?.trim() === 'Y'
  }

  processes(): Observation {
    const { cgroups, proc = '/proc' } = this.#options
    const group = cgroups.processes('/')
    const pidMax = readNumber(`${proc}/sys/kernel/pid_max`)
    const threadsMax = readNumber(`${proc}/sys/kernel/threads-max`)
    const load = readKernelFile(`${proc}/loadavg`)
    const machineMax = Math.min(pidMax ?? Number.POSITIVE_INFINITY, threadsMax ?? Number.POSITIVE_INFINITY)
    const running = Number(/\d+\/(\d+)/.exec(load ?? '')?.[1] ?? 0)
    if (group?.limit !== undefined && group.limit < machineMax) return { capacity: group.limit, available: group.limit - group.current }
    return { capacity: machineMax, available: machineMax - running }
  }

  /** Returns the current value of every available eviction signal. */
  async observe(): Promise<Map<Signal, Observation>> {
    const { rootDir, imagesDir, cgroups, podsGroup = '/kubepods' } = this.#options
    const images = imagesDir() ?? rootDir
    const pods = cgroups.memory(podsGroup)
    const [memory, node, image] = await Promise.all([this.memory(), this.fileSystem(rootDir), this.fileSystem(images)])
    const seen = new Map<Signal, Observation>([
      ['memory.available', memory],
      ['pid.available', this.processes()],
    ])
    if (pods && Number.isFinite(pods.limit))
      seen.set('allocatableMemory.available', { capacity: pods.limit, available: Math.max(0, pods.limit - pods.workingSet) })
    if (node) {
      seen.set('nodefs.available', { capacity: node.capacityBytes, available: node.availableBytes })
      if (node.inodes > 0) seen.set('nodefs.inodesFree', { capacity: node.inodes, available: node.inodesFree })
    }
    if (image) {
      seen.set('imagefs.available', { capacity: image.capacityBytes, available: image.availableBytes })
      if (image.inodes > 0) seen.set('imagefs.inodesFree', { capacity: image.inodes, available: image.inodesFree })
    }
    return seen
  }

  /** Returns the usage of the file system that contains `path`. */
  async fileSystem(path: string): Promise<FileSystem | undefined> {
    try {
      const [{ bsize, blocks, bavail, bfree, files, ffree }, { dev }] = await Promise.all([statfs(path), stat(path)])
      return {
        device: dev,
        capacityBytes: blocks * bsize,
        availableBytes: bavail * bsize,
        usedBytes: (blocks - bfree) * bsize,
        inodes: files,
        inodesFree: ffree,
      }
    } catch {
      return undefined
    }
  }

  #meminfo(): Record<string, number> {
    const lines = (readKernelFile(`${this.#options.proc ?? '/proc'}/meminfo`) ?? '').split('\n')
    return Object.fromEntries(
      lines.map((line) => /^(\w+):\s+(\d+)/.exec(line)).flatMap((match) => (match ? [[match[1], Number(match[2]) * 1_024]] : [])),
    )
  }

  async #hugePages(): Promise<Record<string, number>> {
    const directory = `${this.#options.sys ?? '/sys'}/kernel/mm/hugepages`
    const pages: Record<string, number> = {}
    for (const name of (await readdir(directory).catch(() => [])).sort()) {
      const kib = Number(/^hugepages-(\d+)kB$/.exec(name)?.[1] ?? 0)
      if (kib > 0) pages[`hugepages-${binaryQuantity(kib * 1_024)}`] = (readNumber(`${directory}/${name}/nr_hugepages`) ?? 0) * kib * 1_024
    }
    return pages
  }
}

export interface FileSystem {
  readonly device: number
  readonly capacityBytes: number
  readonly availableBytes: number
  readonly usedBytes: number
  readonly inodes: number
  readonly inodesFree: number
}

function readNumber(file: string): number | undefined {
  const content = readKernelFile(file)
  const value = Number(content?.trim())
  return content === undefined || Number.isNaN(value) ? undefined : value
}
