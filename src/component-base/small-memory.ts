/**
 * How processes of this package keep out of the way of what a machine is for. Node takes garbage out when it has doubled what is resident;
 * here it does so earlier, and with fewer arenas for what is not JavaScript. Measured on a kubelet with 30 pods: 79 MiB instead of 90 or more,
 * for a few hundredths of its processor time. `quorate kubelet` has the second flag by itself (bin/quorate.js).
 */
export const kubeletHeap = ['--max-semi-space-size=1', '--heap-growing-percent=20'] as const

/** Memory that threads take apart from each other is given back by none of them: glibc has eight arenas a core. */
export const fewArenas = { MALLOC_ARENA_MAX: '2' } as const

/**
 * The trim threshold is glibc's own default. Left unset, glibc raises it to megabytes after freeing a block as large as the bundle's
 * text, and never returns the memory that compiling used.
 */
export const smallAllocator = { ...fewArenas, MALLOC_TRIM_THRESHOLD_: '131072' } as const

/** The environment of a process whose arguments Quorate does not choose. NODE_OPTIONS accepts few of V8's flags. */
export const smallEnvironment = { NODE_OPTIONS: '--max-semi-space-size=1', ...smallAllocator } as const
