/** Environment variables with which Quorate's processes leave more memory for workloads. */
import { serviceV8Environment } from './v8-tuning.js'

/** By default, glibc creates up to eight arenas per core, and each arena holds on to its freed memory. */
export const fewArenas = { MALLOC_ARENA_MAX: '2' } as const

/**
 * The trim threshold is glibc's own default. Left unset, glibc raises it to megabytes after freeing a block as large as the bundle's
 * text, and never returns the memory that compiling used.
 */
export const smallAllocator = { ...fewArenas, MALLOC_TRIM_THRESHOLD_: '131072' } as const

/**
 * glibc returns a freed block to the system only if it has a mapping of its own or ends the heap. It raises the size from which it maps a
 * block to as much as 32 MiB, unless that size is set. At 32 KiB, large buffers and the watch cache's slabs do not grow the heap.
 */
export const burstAllocator = { ...fewArenas, MALLOC_MMAP_THRESHOLD_: String(2 ** 15), MALLOC_TRIM_THRESHOLD_: String(2 ** 21) } as const

/** Returns the environment of a service on a host. */
export function smallEnvironment(): Record<string, string> {
  return { ...serviceV8Environment(), ...smallAllocator }
}
