/** The flags with which Node.js runs the processes of a local cluster. */

/**
 * The heap of a process that holds the cluster's objects. It starts small, but needs no full collection during the start.
 * bin/v8-flags.js lets it grow faster when the cluster is large.
 */
export const elasticHeap = [
  '--min-semi-space-size=4',
  '--max-semi-space-size=32',
  '--initial-old-space-size=48',
  '--heap-growing-percent=30',
]

/**
 * The store's heap is small, but V8 counts the buffers of recent writes against its limit. With less room to grow, a busy store would
 * run a full collection about once a second.
 */
export const storeHeap = ['--max-semi-space-size=4', '--heap-growing-percent=150']

/**
 * Optimizing the code that runs only during the start took a tenth of its CPU time, so bin/v8-flags.js turns the compiler on afterward.
 * In later versions of Node.js, this flag implies others, which would stay in effect.
 */
export const quickStart = process.versions.node.startsWith('20.') ? ['--no-turbofan'] : []
