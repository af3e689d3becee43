// All of Quorate's V8 settings. The launcher applies them to its own process (v8-flags.js), and the bundle passes them to the processes
// that it starts (src/component-base/v8-tuning.ts). They affect only speed and memory. src/cli/launcher/ tests their assumptions.

/** If this variable is "off", Quorate leaves V8's settings alone. */
const tuningVariable = 'QUORATE_V8_TUNING'

/** Later versions have a cheaper compiler for warm code, and no `interrupt-budget`. */
const isNode20 = process.version.startsWith('v20.')

/**
 * V8 collects the young generation when its buffers reach four times this flag, whatever its own size. Node.js 24 raised that from 32 to
 * 128 MiB, which glibc then keeps. Other versions do not have the flag, or have another default.
 * @param {number} mebibytes
 * @returns {Record<string, number>}
 */
function youngBuffers(mebibytes) {
  return process.version.startsWith('v24.') ? { 'scavenger-max-new-space-capacity-mb': mebibytes / 4 } : {}
}

/**
 * V8 optimizes a function after a number of calls, which this multiplies. Other versions than Node.js 24 have other flags or defaults.
 * @param {number} factor
 * @returns {Record<string, number>}
 */
function callsBeforeOptimizing(factor) {
  return process.version.startsWith('v24.') ? { 'invocation-count-for-maglev': 400 * factor } : {}
}

/**
 * `start` has the flags for Node's command line, because V8 reads heap sizes only once. The launcher sets the flags in `running`. It
 * adds those in `firstSeconds` for two seconds, and those in `largeHeap` when the heap has grown.
 */
const profiles = {
  // Every process. With few CPUs, the compiler takes time from requests. A fifth of its budget made sequential writes 5 to 30% faster.
  common: { running: { 'max-inlined-bytecode-size-cumulative': 200 } },

  // A local cluster's load balancer and real node. By default, a process grows as if it had the whole machine. Collecting garbage
  // earlier saved a third of the memory at the same speed.
  small: { start: { 'max-semi-space-size': 4, 'heap-growing-percent': 30 } },

  // A local cluster's store. Its heap is small, but V8 counts the buffers of recent writes against its limit. With less room to grow, a
  // busy store would run a full collection about once a second.
  store: { start: { 'max-semi-space-size': 4, 'heap-growing-percent': 150 }, running: youngBuffers(16) },

  // A local cluster's control plane nodes and fleet, which hold its objects. They start small, but need no full collection to start.
  elastic: {
    start: { 'min-semi-space-size': 4, 'max-semi-space-size': 32, 'initial-old-space-size': 48, 'heap-growing-percent': 30 },
    running: { 'semi-space-growth-factor': 1, ...youngBuffers(16) },
    // Little of the code that is hot during the start runs again, so optimizing it would cost more than it saves.
    firstSeconds: isNode20 ? { 'interrupt-budget': 1_000_000 } : {},
    largeHeap: {
      // Frequent collections keep a small cluster small, but take almost a third of the time of a large one. V8 may therefore enlarge
      // the young generation, and waits longer between full collections.
      'semi-space-growth-factor': 2,
      'heap-growing-percent': 70,
      ...youngBuffers(128),
    },
  },

  // A component in a container, which shares its host's memory with the workloads. These flags go into images that have another Node.js, so
  // they must not depend on this one's version.
  container: { start: { 'max-semi-space-size': 1, 'heap-growing-percent': 20 } },

  // A service on a host. It gets its flags from NODE_OPTIONS, which accepts few of V8's.
  service: { start: { 'max-semi-space-size': 1 } },

  // The kubelet's service on a compact node, which allocates as much as a local cluster's control plane node.
  compactNode: { start: { 'max-semi-space-size': 4 } },

  // `quorate kubelet`. As a service with 30 pods, it uses 79 MiB instead of 90 MiB or more, for a few percent more CPU time.
  kubelet: { running: { 'heap-growing-percent': 20 } },

  // The first seconds of `init`, `join`, `kind` and a compact node. Most of their new objects live on, so a full collection would free
  // little. Most of their warm code does not run again, so optimizing it would cost more than it saves.
  starting: { running: { 'heap-growing-percent': 300, 'semi-space-growth-factor': 4, ...callsBeforeOptimizing(10) } },

  // `save` and `up --restore`. Node.js 24 counts the buffers that pass through against the limit of their small heap. With more room, a
  // file of 200 MB needs 11 full collections instead of 28.
  streaming: { running: { 'heap-growing-percent': 300 } },
}

/** V8's default for each flag above. A process cannot query them, so a test compares them with `node --v8-options`. */
const defaults = {
  'min-semi-space-size': 0,
  'max-semi-space-size': 0,
  'semi-space-growth-factor': 2,
  'heap-growing-percent': 0,
  'initial-old-space-size': 0,
  'max-inlined-bytecode-size-cumulative': 920,
  ...(isNode20 ? { 'interrupt-budget': 67_584 } : {}),
  ...youngBuffers(128),
  ...callsBeforeOptimizing(1),
}

/** @returns {boolean} */
function isTuningOff() {
  return process.env[tuningVariable] === 'off'
}

/**
 * Returns the settings as command-line flags.
 * @param {Record<string, string | number>} settings
 * @returns {string[]}
 */
function toFlags(settings = {}) {
  return Object.entries(settings).map(([name, value]) => `--${name}=${value}`)
}

module.exports = { defaults, isTuningOff, profiles, toFlags, tuningVariable }
