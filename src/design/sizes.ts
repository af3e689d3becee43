/**
 * How large a machine of each kind is to be. These are rules of thumb, measured by others with upstream's programs: they say where to begin,
 * not what is enough.
 */
import type { Role } from './placement.js'
import { type Capacity, usualPodsPerNode } from './capacity.js'
import type { Topology } from './topology.js'

export interface MachineSize {
  readonly role: Role
  /** undefined: as the pods ask for. */
  readonly cpus?: number
  readonly memoryGb?: number
  readonly ssdGb?: number
  /** Of machines that run pods: how many one must take when others are lost. */
  readonly pods?: number
}

type Step = readonly [nodesMax: number, cpus: number, memoryGb: number]

/** What upstream's kube-up took on GCE (Kubernetes documentation, building large clusters), and never below kubeadm's two CPUs. */
const controlPlaneSteps: readonly Step[] = [
  [5, 2, 4],
  [10, 2, 8],
  [100, 4, 16],
  [250, 8, 32],
  [500, 16, 64],
  [Number.POSITIVE_INFINITY, 32, 128],
]

/** etcd documentation, hardware recommendations: example configurations for 50, 250, 1,000 and 3,000 nodes. */
const etcdSteps: readonly Step[] = [
  [50, 2, 8],
  [250, 4, 16],
  [1_000, 8, 32],
  [Number.POSITIVE_INFINITY, 16, 64],
]
/** The same examples' disks: more for their speed than for the data, which is 8 GB at most. */
const etcdDiskSteps = [
  [50, 50],
  [250, 150],
  [1_000, 250],
  [Number.POSITIVE_INFINITY, 500],
] as const

export function sizesOf({ etcd }: Topology, { pods, podsPerHostAfterLoss }: Capacity, workers: number): MachineSize[] {
  // The API works for pods as much as for nodes: few nodes with many pods count as more.
  const nodes = Math.max(workers, Math.ceil(pods / usualPodsPerNode))
  const ssdGb = etcdDiskSteps.find(([max]) => nodes <= max)?.[1]
  const disk = ssdGb === undefined ? {} : { ssdGb }
  return [
    {
      role: 'control plane',
      ...stepFor(controlPlaneSteps, nodes),
      ...(etcd.kind === 'stacked' ? disk : {}),
      ...(workers === 0 ? { pods: podsPerHostAfterLoss } : {}),
    },
    ...(etcd.kind === 'external' ? [{ role: 'etcd', ...stepFor(etcdSteps, nodes), ...disk } as const] : []),
    ...(workers > 0 ? [{ role: 'worker', pods: podsPerHostAfterLoss } as const] : []),
  ]
}

function stepFor(steps: readonly Step[], nodes: number): { cpus: number; memoryGb: number } {
  const [, cpus, memoryGb] = steps.find(([max]) => nodes <= max) ?? [0, 0, 0]
  return { cpus, memoryGb }
}

/** etcd documentation: FAQ, hardware recommendations and tuning. */
export const etcdNeeds: readonly string[] = [
  'etcd needs a dedicated SSD on which 99% of syncs take less than 10 ms (etcd_disk_wal_fsync_duration_seconds). Test the disk with fio.',
  'etcd members need a 1 Gbit/s network with a round-trip time well below 100 ms, which is a tenth of the election timeout.',
]
