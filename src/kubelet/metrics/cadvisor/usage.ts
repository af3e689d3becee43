/** The cAdvisor statistics of a container, a pod, a QoS class or the host. Unknown values are omitted. */
export interface GroupUsage {
  readonly startedAtMs?: number | undefined
  readonly cpuSeconds?: number | undefined
  readonly cpuUserSeconds?: number | undefined
  readonly cpuSystemSeconds?: number | undefined
  /** Present only if the cgroup has a CPU quota. */
  readonly throttling?: Throttling | undefined
  readonly memoryUsageBytes?: number | undefined
  readonly memoryWorkingSetBytes?: number | undefined
  readonly memoryRssBytes?: number | undefined
  readonly memoryCacheBytes?: number | undefined
  readonly memoryMappedFileBytes?: number | undefined
  readonly memorySwapBytes?: number | undefined
  /** The swap that the cgroup may use. Here 0 means none, and an unlimited cgroup has no value. */
  readonly allowedSwapBytes?: number | undefined
  readonly memoryMaxUsageBytes?: number | undefined
  readonly pageFaults?: number | undefined
  readonly majorPageFaults?: number | undefined
  readonly oomKills?: number | undefined
  readonly threads?: number | undefined
  readonly pressure?: { readonly cpu?: Pressure; readonly memory?: Pressure; readonly io?: Pressure } | undefined
  readonly limits?: GroupLimits | undefined
  readonly disks?: readonly DiskUse[] | undefined
  readonly interfaces?: readonly InterfaceUse[] | undefined
  readonly fileSystems?: readonly FileSystemUse[] | undefined
}

export interface Throttling {
  readonly periods: number
  readonly throttledPeriods: number
  readonly throttledSeconds: number
}

/** Pressure stall information: the time in which some or all of a cgroup's processes waited for a resource. */
export interface Pressure {
  readonly full: Stalls
  readonly some: Stalls
}

/** `total` is in microseconds. The averages are percentages of the last 10, 60 and 300 seconds. */
export interface Stalls {
  readonly total: number
  readonly avg10: number
  readonly avg60: number
  readonly avg300: number
}

/** A limit of 0 means unlimited. */
export interface GroupLimits {
  readonly cpuShares?: number | undefined
  readonly cpuPeriodUs?: number | undefined
  readonly cpuQuotaUs?: number | undefined
  readonly memoryBytes?: number | undefined
  readonly swapBytes?: number | undefined
  readonly threads?: number | undefined
}

export interface DiskUse {
  /** A path such as "/dev/sda", or numbers such as "8:0" before they are resolved. */
  readonly device: string
  readonly readBytes: number
  readonly reads: number
  readonly writtenBytes: number
  readonly writes: number
}

export interface InterfaceUse {
  readonly name: string
  readonly received: Traffic
  readonly transmitted: Traffic
}

export interface Traffic {
  readonly bytes: number
  readonly packets: number
  readonly errors: number
  readonly dropped: number
}

export interface FileSystemUse {
  readonly device: string
  readonly capacityBytes: number
  readonly usedBytes: number
  readonly inodes: number
  readonly inodesFree: number
}

/** A cgroup's usage with cAdvisor's labels. Labels that do not apply are empty. */
export interface LabelledUsage {
  /** The cgroup path. */
  readonly id: string
  /** The runtime's id of a container. */
  readonly name?: string
  readonly image?: string
  readonly namespace?: string
  readonly pod?: string
  readonly container?: string
  readonly usage: GroupUsage
}

/** Converts "containerd://ID" to "ID". */
export function bareId(id: string): string {
  return id.slice(id.indexOf('://') + 3)
}
