import type { Clock } from '../../base/clock.js'
import type { Metrics } from '../../base/metrics.js'
import type { FileSystemStats } from '../server/stats-summary.js'
import type { PodVolume } from '../volumes/volume-manager.js'
import { claimOf } from '../volumes/pod-volumes.js'

/**
 * Exports the number of pod volumes and the usage of PVCs, measured on each scrape. A volume whose server hangs is skipped until the
 * pending call returns.
 */
export interface VolumeMetricsOptions {
  readonly clock: Clock
  volumes(): Iterable<PodVolume>
  fileSystem(path: string): Promise<FileSystemStats | undefined>
  blockDeviceBytes(path: string): Promise<number | undefined>
}

interface Claim {
  readonly namespace: string
  readonly name: string
  readonly path: string
  readonly block: boolean
}

/** A block volume has only a capacity. */
type Size = Partial<FileSystemStats>

/** This is long enough for a slow disk, and shorter than Prometheus's scrape timeout. */
const measureTimeoutMs = 2_000

export class VolumeMetrics {
  readonly #options: VolumeMetricsOptions
  readonly #pendingPaths = new Set<string>()
  #sizes: readonly (readonly [labels: readonly string[], size: Size])[] = []

  constructor(metrics: Metrics, options: VolumeMetricsOptions) {
    this.#options = options
    metrics.gaugeOf(
      'volume_manager_total_volumes',
      'Pod volumes, by plugin and by state (desired or actual).',
      ['plugin_name', 'state'],
      () => {
        const counts = new Map<string, number>()
        const count = (plugin: string, state: string) => counts.set(`${plugin} ${state}`, (counts.get(`${plugin} ${state}`) ?? 0) + 1)
        for (const { ready } of options.volumes()) {
          count(ready?.plugin ?? 'N/A', 'desired_state_of_world')
          if (ready) count(ready.plugin, 'actual_state_of_world')
        }
        return [...counts].map(([key, value]) => [key.split(' '), value] as const)
      },
    )
    const gauge = (name: string, help: string, value: (size: Size) => number | undefined) =>
      metrics.gaugeOf(`kubelet_volume_stats_${name}`, help, ['namespace', 'persistentvolumeclaim'], () =>
        this.#sizes.flatMap(([labels, size]) => {
          const known = value(size)
          return known === undefined ? [] : [[labels, known] as const]
        }),
      )
    gauge('capacity_bytes', 'Capacity of the volume, in bytes.', ({ capacityBytes }) => capacityBytes)
    gauge('available_bytes', 'Bytes available on the volume.', ({ availableBytes }) => availableBytes)
    gauge('used_bytes', 'Bytes used on the volume.', ({ usedBytes }) => usedBytes)
    gauge('inodes', 'Total inodes on the volume.', ({ inodes }) => inodes)
    gauge('inodes_free', 'Free inodes on the volume.', ({ inodesFree }) => inodesFree)
    gauge('inodes_used', 'Used inodes on the volume.', ({ inodes, inodesFree = 0 }) => inodes && inodes - inodesFree)
  }

  /** Updates the usage. Call it before each scrape. */
  async measure(): Promise<void> {
    const { clock } = this.#options
    const sizes: (readonly [readonly string[], Size])[] = []
    const all = Promise.all(
      [...this.#claims()].map(async ({ namespace, name, path, block }) => {
        const size = await this.#sizeOf(path, block)
        if (size) sizes.push([[namespace, name], size])
      }),
    )
    await new Promise<void>((resolve) => {
      const cancel = clock.timer(measureTimeoutMs, resolve)
      void all.then(() => {
        cancel()
        resolve()
      })
    })
    this.#sizes = [...sizes]
  }

  async #sizeOf(path: string, block: boolean): Promise<Size | undefined> {
    if (this.#pendingPaths.has(path)) return undefined
    this.#pendingPaths.add(path)
    try {
      return block ? { capacityBytes: await this.#options.blockDeviceBytes(path) } : await this.#options.fileSystem(path)
    } finally {
      this.#pendingPaths.delete(path)
    }
  }

  /** Returns each mounted PVC once. */
  #claims(): Iterable<Claim> {
    const claims = new Map<string, Claim>()
    for (const { pod, volume, ready } of this.#options.volumes()) {
      const claim = claimOf(pod, volume)
      if (!claim || !ready) continue
      const { namespace = '' } = pod.metadata
      claims.set(`${namespace}/${claim.name}`, { namespace, name: claim.name, path: ready.path, block: ready.block })
    }
    return claims.values()
  }
}
