import type { ContainerStats } from '../../runtime.js'
import type { CriClient } from './api/client.js'
import { pidIn } from './main-processes.js'
import { stateName } from './pod-cache.js'
import type { ProgramUsage } from '../native/program.js'
import { sharesCgroups, usageMeter } from '../native/process-usage.js'

/** Samples container usage. The CPU rate is computed from the last two samples. */
type Usage = Pick<ContainerStats, 'cpuNanoCores' | 'cpuCoreNanoSeconds' | 'memoryBytes' | 'writableBytes' | 'writableInodes'>

interface Sample extends Usage {
  /** The runtime's timestamp of the sample, in nanoseconds. */
  readonly at: number
  /** Set if the container has no cgroup of its own. The runtime then reports the usage of the kubelet's whole cgroup. */
  readonly meter: (() => ProgramUsage) | undefined
}

type StatsClient = Pick<CriClient, 'listContainerStats' | 'inspectContainer'>

export class StatsCollector {
  readonly #client: StatsClient
  #samples = new Map<string, Sample>()

  constructor({ client }: { readonly client: StatsClient }) {
    this.#client = client
  }

  of(id: string): Usage | undefined {
    const sample = this.#samples.get(id)
    if (!sample) return undefined
    const { at: _, meter: __, ...usage } = sample
    return usage
  }

  async collect(): Promise<void> {
    const next = new Map<string, Sample>()
    for (const { attributes, cpu, memory, writableLayer } of await this.#client.listContainerStats()) {
      if (!attributes) continue
      const before = this.#samples.get(attributes.id)
      const source = before ?? (await this.#sourceOf(attributes.id))
      if (!source) continue
      const { meter } = source
      const at = cpu?.timestamp ?? 0
      const cpuCoreNanoSeconds = cpu?.usageCoreNanoSeconds?.value ?? 0
      const elapsed = before ? at - before.at : 0
      const rate =
        before && elapsed > 0
          ? ((cpuCoreNanoSeconds - before.cpuCoreNanoSeconds) / elapsed) * 1e9
          : (before?.cpuNanoCores ?? cpu?.usageNanoCores?.value ?? 0)
      next.set(attributes.id, {
        at,
        meter,
        cpuCoreNanoSeconds,
        cpuNanoCores: Math.max(0, Math.round(rate)),
        memoryBytes: memory?.workingSetBytes?.value ?? memory?.usageBytes?.value ?? 0,
        writableBytes: writableLayer?.usedBytes?.value ?? 0,
        writableInodes: writableLayer?.inodesUsed?.value ?? 0,
        ...meter?.(),
      })
    }
    this.#samples = next
  }

  /** Returns how to measure a container, or undefined if that is not known yet: a container has no PID until it starts. */
  async #sourceOf(id: string): Promise<Pick<Sample, 'meter'> | undefined> {
    const inspected = await this.#client.inspectContainer(id).catch(() => undefined)
    if (!inspected || stateName(inspected.status.state) === 'created') return undefined
    try {
      const pid = pidIn(inspected)
      return { meter: pid && sharesCgroups(pid) ? usageMeter(pid) : undefined }
    } catch {
      // The format of the verbose status is the runtime's choice.
      return { meter: undefined }
    }
  }
}
