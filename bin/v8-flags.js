// Tunes V8's garbage collector and compiler for the command that this process runs.
const v8 = require('node:v8')

/**
 * V8 accepts a code cache only under the flags that created it, including the cache of Node's own modules. Quorate's flags differ
 * between processes but do not affect the cached code, so it loads code under these defaults.
 */
const defaults = {
  'min-semi-space-size': 0,
  'max-semi-space-size': 0,
  'semi-space-growth-factor': 2,
  'heap-growing-percent': 0,
  'initial-old-space-size': 0,
  'max-inlined-bytecode-size-cumulative': 920,
  'incremental-marking-task': true,
  turbofan: true,
}

const largeHeapBytes = 64 * 2 ** 20
const heapCheckMs = 5_000
/** The time for which a process that started with --no-turbofan runs without the optimizing compiler. */
const startUpMs = 2_000

const forLargeHeap = {
  // Frequent collections keep a small cluster small, but take almost a third of the time of a large one. V8 may therefore enlarge the
  // young generation, and waits longer between full collections.
  'semi-space-growth-factor': 2,
  'heap-growing-percent': 70,
  // In Node.js 20, the task schedules the whole heap to be marked within half a second, which almost stops the main thread. Without it,
  // marking advances in proportion to allocation, and other threads do most of it. Later versions gain nothing from turning it off.
  'incremental-marking-task': !process.versions.node.startsWith('20.'),
}

/**
 * Sets the flags, and returns a function that runs its argument under V8's defaults.
 * @param {string} command
 * @param {readonly string[]} execArgv The flags with which Node.js started. The sizes among them have already taken effect.
 * @param {Pick<typeof v8, 'setFlagsFromString' | 'getHeapSpaceStatistics'>} engine
 * @returns {<T>(act: () => T) => T}
 */
function tuneV8(command, execArgv, engine = v8) {
  const given = (name) => execArgv.find((flag) => flag.startsWith(`--${name}=`))?.split('=')[1]
  const set = (flags) => {
    for (const [name, value] of Object.entries(flags)) engine.setFlagsFromString(flagText(name, value))
  }
  // The processes that hold a local cluster's objects start with a young generation that has room to grow.
  const isElastic = given('min-semi-space-size') !== undefined
  const own = {
    // A kubelet shares its host's memory with the workloads, so it collects garbage early.
    'heap-growing-percent': command === 'kubelet' ? 20 : (given('heap-growing-percent') ?? 0),
    'semi-space-growth-factor': isElastic ? 1 : 2,
    // With few CPUs, the compiler takes time from requests. A fifth of the budget made sequential writes 5 to 30% faster.
    'max-inlined-bytecode-size-cumulative': 200,
    turbofan: !execArgv.includes('--no-turbofan'),
  }
  const change = (flags) => set(Object.assign(own, flags))
  if (!own.turbofan) setTimeout(() => change({ turbofan: true }), startUpMs).unref()
  if (isElastic) whenHeapIsLarge(engine, () => change(forLargeHeap))
  return (act) => {
    set(defaults)
    try {
      return act()
    } finally {
      set(own)
    }
  }
}

/**
 * @param {Pick<typeof v8, 'getHeapSpaceStatistics'>} engine
 * @param {() => void} act
 * @returns {void}
 */
function whenHeapIsLarge(engine, act) {
  const timer = setInterval(() => {
    const old = engine.getHeapSpaceStatistics().find((space) => space.space_name === 'old_space')
    if ((old?.space_used_size ?? 0) < largeHeapBytes) return
    clearInterval(timer)
    act()
  }, heapCheckMs).unref()
}

/**
 * @param {string} name
 * @param {string | number | boolean} value
 * @returns {string}
 */
function flagText(name, value) {
  if (typeof value !== 'boolean') return `--${name}=${value}`
  return value ? `--${name}` : `--no-${name}`
}

module.exports = { tuneV8 }
