/**
 * V8 flags that leave more memory for workloads. By default, Node.js collects garbage when the heap has doubled. With earlier collection
 * and fewer malloc arenas, a kubelet with 30 pods uses 79 MiB instead of 90 MiB or more, for a few percent more CPU time. bin/v8-flags.js
 * sets the second flag for `quorate kubelet`.
 */
export const kubeletHeap = ['--max-semi-space-size=1', '--heap-growing-percent=20'] as const

/** By default, glibc creates up to eight arenas per core, and each arena holds on to its freed memory. */
export const fewArenas = { MALLOC_ARENA_MAX: '2' } as const

/**
 * The trim threshold is glibc's own default. Left unset, glibc raises it to megabytes after freeing a block as large as the bundle's
 * text, and never returns the memory that compiling used.
 */
export const smallAllocator = { ...fewArenas, MALLOC_TRIM_THRESHOLD_: '131072' } as const

/** The environment of a process whose arguments Quorate does not choose. NODE_OPTIONS accepts few of V8's flags. */
export const smallEnvironment = { NODE_OPTIONS: '--max-semi-space-size=1', ...smallAllocator } as const
