// Applies the profiles of v8-profiles.js to this process.
const v8 = require('node:v8')
const { collectWhenIdle } = require('./v8-idle-collector.js')
const { defaults, isTuningOff, profiles, toFlags } = require('./v8-profiles.js')

const largeHeapBytes = 64 * 2 ** 20
const heapCheckMs = 5_000
const startingMs = 10_000
const firstSecondsMs = 2_000

/**
 * Returns a function that runs its argument under V8's defaults, and then sets this process's flags. Code must load that way, because V8
 * accepts a code cache only under the flags that created it. That includes the cache of Node's own modules.
 * @param {readonly string[]} words The command and its flags.
 * @param {readonly string[]} execArgv The flags with which Node.js started. The sizes among them have already taken effect.
 * @param {Pick<typeof v8, 'setFlagsFromString' | 'getHeapSpaceStatistics'>} engine
 * @param {() => void} startCollector
 * @returns {<T>(act: () => T) => T}
 */
function tuneV8([command = '', ...flags], execArgv, engine = v8, startCollector = collectWhenIdle) {
  if (isTuningOff()) return (act) => act()
  startCollector()
  const set = (settings) => {
    for (const flag of toFlags(settings)) engine.setFlagsFromString(flag)
  }
  const active = activeProfiles(command, flags, execArgv)
  const own = Object.assign(givenSettings(execArgv), ...active.map(({ running }) => running))
  for (const { largeHeap } of active) if (largeHeap) whenHeapIsLarge(engine, () => set(Object.assign(own, largeHeap)))
  let isStarting = ['init', 'join', 'kind'].includes(command) || flags.includes('--compact-node')
  let early = Object.assign({}, ...active.map(({ firstSeconds }) => firstSeconds))
  const withDefaults = (act) => {
    set(defaults)
    try {
      return act()
    } finally {
      set({ ...own, ...early, ...(isStarting ? profiles.starting.running : {}) })
    }
  }
  if (isStarting) setTimeout(() => withDefaults(() => (isStarting = false)), startingMs).unref()
  if (Object.keys(early).length > 0) setTimeout(() => withDefaults(() => (early = {})), firstSecondsMs).unref()
  return withDefaults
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
 * Returns the common profile, each profile whose start flags this process has, and the profile of its command.
 * @param {string} command
 * @param {readonly string[]} flags
 * @param {readonly string[]} execArgv
 * @returns {{ running?: object, firstSeconds?: object, largeHeap?: object }[]}
 */
function activeProfiles(command, flags, execArgv) {
  const started = Object.values(profiles).filter(({ start }) => start && toFlags(start).every((flag) => execArgv.includes(flag)))
  const isStreaming = command === 'save' || (command === 'up' && flags.some((flag) => /^--restore(=|$)/.test(flag)))
  return [profiles.common, ...started, ...(command === 'kubelet' ? [profiles.kubelet] : []), ...(isStreaming ? [profiles.streaming] : [])]
}

/**
 * Returns the command line's settings that V8 keeps reading, which must be restored after code has loaded.
 * @param {readonly string[]} execArgv
 * @returns {Record<string, string | number>}
 */
function givenSettings(execArgv) {
  const growth = execArgv.find((flag) => flag.startsWith('--heap-growing-percent='))?.split('=')[1]
  return { 'heap-growing-percent': growth ?? defaults['heap-growing-percent'] }
}

module.exports = { tuneV8 }
