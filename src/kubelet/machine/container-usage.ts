import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Pod } from '../../api/types/core-v1.js'
import { bareId, type FileSystemUse, type GroupUsage, type InterfaceUse, type LabelledUsage } from '../metrics/cadvisor/usage.js'
import type { RuntimePod } from '../runtime.js'
import { deviceName, numbersOf } from './block-devices.js'
import type { CgroupTree } from './cgroup-tree.js'
import { groupUsage } from './group-usage.js'
import type { LinuxMachine } from './linux.js'

/**
 * Reads the usage of pods, sandboxes and containers from their cgroups on demand, as cAdvisor does. Reads are synchronous, because cgroup
 * files need no disk I/O.
 */
export interface ContainerUsageOptions {
  readonly cgroups: CgroupTree
  readonly machine: LinuxMachine
  /** Returns the node's directories that may be on separate file systems. */
  directories(): readonly string[]
  cgroupOf(pod: Pod): string
  /** The kubepods and QoS cgroups. */
  readonly above: readonly string[]
  sandboxImage?(): Promise<string | undefined>
}

/** These interfaces carry only local traffic, or traffic that is already counted elsewhere. */
const ignoredInterfaces = /^(lo|veth|docker|nerdctl)/i

export class ContainerUsage {
  readonly #options: ContainerUsageOptions
  #sandboxImage: Promise<string | undefined> | undefined

  constructor(options: ContainerUsageOptions) {
    this.#options = options
  }

  /** Returns the usage of the host and of the kubepods and QoS cgroups. */
  async ofMachine(): Promise<LabelledUsage[]> {
    const { machine, above, cgroups } = this.#options
    const { usage: memoryUsageBytes, workingSet: memoryWorkingSetBytes } = await machine.memory()
    const swap = machine.swap()
    const root = {
      ...this.#read('/'),
      memoryUsageBytes,
      memoryWorkingSetBytes,
      memorySwapBytes: swap.usage,
      allowedSwapBytes: swap.capacity,
      interfaces: interfacesOf('self'),
      fileSystems: await this.#fileSystems(),
    }
    const groups: LabelledUsage[] = [{ id: '/', usage: root }]
    for (const id of above) if (await cgroups.exists(id)) groups.push({ id, usage: this.#read(id) })
    return groups
  }

  /** Returns an empty list if the pod has no cgroup. */
  async ofPod(pod: Pod, running: RuntimePod | undefined): Promise<LabelledUsage[]> {
    const { cgroups, cgroupOf } = this.#options
    const { namespace = '', name = '' } = pod.metadata
    const group = cgroupOf(pod)
    if (!(await cgroups.exists(group))) return []
    const own = { namespace, pod: name }
    const usages: LabelledUsage[] = [{ ...own, id: group, usage: this.#read(group) }]
    for (const child of await cgroups.children(group)) {
      const id = join(group, child)
      const container = running?.containers.find((each) => child.includes(bareId(each.id)))
      if (container) {
        const { startedAtMs, image } = container
        const usage = { ...this.#read(id), ...(startedAtMs === undefined ? {} : { startedAtMs }) }
        usages.push({ ...own, id, name: bareId(container.id), image, container: container.name, usage })
      } else if (running?.sandboxId && child.includes(running.sandboxId)) {
        const usage = { ...this.#read(id), interfaces: this.#interfacesIn(id) }
        usages.push({ ...own, id, name: running.sandboxId, image: await this.#imageOfSandboxes(), usage })
      }
    }
    return usages
  }

  #read(path: string): GroupUsage {
    const { cgroups } = this.#options
    const usage = groupUsage(cgroups.version, {
      read(controller, file) {
        const place = cgroups.place(controller, path)
        return place && textOf(join(place, file))
      },
    })
    const place = cgroups.place('memory', path)
    const startedAtMs = place && statSync(place, { throwIfNoEntry: false })?.mtimeMs
    const disks = usage.disks?.flatMap((disk) => {
      const device = deviceName(disk.device)
      return device ? [{ ...disk, device }] : []
    })
    return { ...usage, disks, ...(startedAtMs ? { startedAtMs } : {}) }
  }

  /** Any process of the sandbox is in the pod's network. */
  #interfacesIn(group: string): InterfaceUse[] {
    const { cgroups } = this.#options
    const place = cgroups.place('memory', group)
    const pid = place && /^\d+/.exec(textOf(join(place, 'cgroup.procs')) ?? '')?.[0]
    return pid ? interfacesOf(pid) : []
  }

  #imageOfSandboxes(): Promise<string> {
    const { sandboxImage } = this.#options
    this.#sandboxImage ??= sandboxImage?.().catch(() => {
      this.#sandboxImage = undefined
      return undefined
    })
    return Promise.resolve(this.#sandboxImage).then((image) => image ?? '')
  }

  async #fileSystems(): Promise<FileSystemUse[]> {
    const found = new Map<string, FileSystemUse>()
    for (const directory of this.#options.directories()) {
      const system = await this.#options.machine.fileSystem(directory)
      const device = system && deviceName(numbersOf(system.device))
      if (device) found.set(device, { ...system, device })
    }
    return [...found.values()]
  }
}

function interfacesOf(process: string): InterfaceUse[] {
  const lines = (textOf(`/proc/${process}/net/dev`) ?? '').split('\n').slice(2)
  return lines.flatMap((line) => {
    const [name = '', ...numbers] = line.trim().split(/[\s:]+/)
    if (name === '' || ignoredInterfaces.test(name)) return []
    const traffic = (from: number) => {
      const [bytes = 0, packets = 0, errors = 0, dropped = 0] = numbers.slice(from).map(Number)
      return { bytes, packets, errors, dropped }
    }
    return [{ name, received: traffic(0), transmitted: traffic(8) }]
  })
}

function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return undefined
  }
}
