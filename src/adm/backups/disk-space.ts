/** Calculates the free space that a backup needs, so that it starves neither etcd nor the kubelet. */
import { statfsSync } from 'node:fs'
import { isRecord } from '../../base/record.js'
import { kubeletFields } from '../../kubelet/configuration/kubelet-fields.js'
import { thresholdBytes } from '../../kubelet/nodes/allocatable.js'
import { trialBytes } from '../etcd/programs/try-snapshot.js'

export interface Disk {
  readonly freeBytes: number
  readonly capacityBytes: number
}

/** Room for etcd's next WAL files and for its growth while the backup runs. */
const etcdMarginBytes = 512 * 2 ** 20
const diskSignals = ['nodefs.available', 'imagefs.available']

export function diskOf(directory: string): Disk {
  const { bavail, blocks, bsize } = statfsSync(directory)
  return { freeBytes: bavail * bsize, capacityBytes: blocks * bsize }
}

/** Adds up the snapshot, its test, the copy that defragmenting etcd writes, and the highest eviction threshold in `kubelet`. */
export function neededBytes(databaseBytes: number, kubelet: Readonly<Record<string, unknown>>, capacityBytes: number): number {
  const hard = { ...kubeletFields.evictionHard.default, ...thresholdsIn(kubelet.evictionHard) }
  const thresholds = diskSignals.flatMap((signal) => [hard[signal], thresholdsIn(kubelet.evictionSoft)[signal]])
  const evictionBytes = Math.max(...thresholds.map((threshold) => thresholdBytes(threshold, capacityBytes)))
  return databaseBytes + trialBytes(databaseBytes) + databaseBytes + etcdMarginBytes + evictionBytes
}

function thresholdsIn(field: unknown): Record<string, string> {
  return isRecord(field) ? Object.fromEntries(Object.entries(field).map(([signal, value]) => [signal, String(value)])) : {}
}
